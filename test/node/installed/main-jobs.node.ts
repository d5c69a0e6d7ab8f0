// A new company runs `init` and the commands that it prints, and does the four main jobs with two approvers.
import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../../cluster/until.ts";
import { busybox } from "../images.ts";
import { checkoutManifest, initFlags, inPod, startCompany } from "./company.ts";

test("the four main jobs after init", async (t) => {
  const { cluster, run, init, say, change, servedVersion, podMegabytes } = await startCompany(t);
  await init(`${initFlags} --cluster-users ana=alice`);

  await t.test("the idle pod uses at most 200 MB", async () => {
    const megabytes = await podMegabytes();
    t.diagnostic(`${megabytes} MB`);
    assert.ok(megabytes <= 200);
  });

  await t.test("apply", async () => {
    for (const version of ["v1", "v2"]) {
      await change(`@countersign apply because ${version} is ready < checkout.yaml`, checkoutManifest(version));
      assert.equal(await servedVersion(), version);
    }
  });

  await t.test("a kind that is not set up is named, and a Job that fails is a failure", async () => {
    const apply = "@countersign apply because we need it < more.yaml";
    for (const kind of ["LimitRange", "ResourceQuota"]) {
      const answer = await say(
        `ana: ${apply}`,
        `{ apiVersion: v1, kind: ${kind}, metadata: { name: a, namespace: shop } }`,
      );
      assert.match(answer, new RegExp(`closed in production: ${kind}s.*init --add kind ${kind}s`, "is"));
    }
    const job = await run(`kubectl -n default create job fails --image ${busybox} --dry-run=client -o yaml -- false`);
    const once = job.replace(/^spec:$/m, "spec:\n  backoffLimit: 0");
    assert.match(await change(apply, once), /Job fails failed: .* exited with code 1/);
    await run("kubectl -n default delete job fails");
    assert.match(await say("ana: can-i apply"), /all namespaces at once/);
  });

  await t.test("status", async () => assert.match(await say("ana: status checkout"), /1 of 1 pod ready$/m));

  await t.test("rollback", async () => {
    await change("rollback checkout because v2 has wrong prices");
    assert.equal(await servedVersion(), "v1");
  });

  await t.test("delete a pod", async () => {
    const pod = (await run("kubectl -n shop get pods --field-selector status.phase=Running -o name")).trim();
    assert.match(await change(`delete ${pod} -n shop because it is stuck`), /The ReplicaSet starts new pods/);
    assert.ok(!(await run("kubectl -n shop get pods -o name")).includes(pod));
  });

  await t.test("a grant works with kubectl, only in its namespace, until it is revoked", async () => {
    const mayList = async (namespace) => (await cluster.kubectl("alice", "-n", namespace, "get", "pods")).code === 0;
    assert.equal(await mayList("shop"), false);
    const [id] = /r-\w{7}/.exec(await change("grant me view on shop for 1h because I look for the cause"));
    assert.deepEqual([await mayList("shop"), await mayList("default")], [true, false]);
    await say(`ana: revoke ${id}`);
    await until({ what: "the grant's end", withinMs: 30_000 }, async () =>
      (await mayList("shop")) ? undefined : true,
    );
  });

  await t.test("the cluster's and the bot's own namespaces are closed", async () => {
    for (const namespace of ["kube-system", "countersign"]) {
      const manifest = checkoutManifest("v1").replace("shop", namespace);
      for (const command of [
        "@countersign apply because I try it < checkout.yaml",
        `delete configmap/kube-root-ca.crt -n ${namespace} because I try it`,
        `grant me view on ${namespace} for 1h because I try it`,
      ])
        assert.match(await say(`ana: ${command}`, manifest), /⛔/);
    }
  });

  await t.test("the audit log is whole, doctor is clean, and the bot logged no warning", async () => {
    await until({ what: "the first checkpoint", withinMs: 90_000, everyMs: 5_000 }, () => run(`${inPod} audit verify`));
    assert.match(await run(`${inPod} doctor`), / 0 warnings, 0 failed/);
    assert.doesNotMatch(await run("kubectl -n countersign logs deployment/countersign"), /"level":[456]0/);
  });
});

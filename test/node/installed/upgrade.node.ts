// Installs the previous release as its `init` says, and upgrades it as the manual says, with a request that waits.
import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../../cluster/until.ts";
import { previousRelease } from "../../released/releases.ts";
import { checkoutManifest, initFlags, inPod, startCompany } from "./company.ts";

test("a rollback that waits in the previous release is approved and runs after the upgrade", async (t) => {
  const { cluster, slack, change, run, init, follow, say, waitFor, servedVersion } = await startCompany(t);
  for (const version of ["v1", "v2"])
    await run(`echo '${checkoutManifest(version)}' | kubectl apply -f -; kubectl -n shop rollout status deployment`);
  await init(initFlags, "released");
  assert.match(await run(`${inPod} --version`), new RegExp(previousRelease.name));
  await say("ana: status shop");
  await say("ana: rollback checkout because v2 has wrong prices");
  await say("ben: approve");
  const rights = "kubectl get clusterrole countersign -o jsonpath={.rules}";
  const before = await run(rights);

  await follow("operate/upgrade", "Prepare");
  await follow("operate/upgrade", "With the chart");
  await slack.waitForConnections(1, 60_000);
  assert.doesNotMatch(await run(`${inPod} --version`), new RegExp(previousRelease.name));
  assert.equal(await run(rights), before);
  assert.equal(await servedVersion(), "v2");
  await say("chloe: approve");
  await waitFor(/done and verified/i);
  assert.equal(await servedVersion(), "v1");
  assert.match(await follow("operate/upgrade", "Check it"), / 0 failed/);

  await t.test("what a refusal names sets up grants and commands in pods", async () => {
    const grant = "grant me view on shop for 1h because I look for the cause";
    const exec = "exec checkout because I check the version -- cat /www/index.html";
    assert.match(await say(`ana: ${grant}`), /countersign init --add access/);
    assert.match(await say(`ana: ${exec}`), /countersign init --add exec/);
    await init("--add access --cluster-users ana=alice --overwrite");
    await init("--add exec --overwrite");
    await change("policy apply because we need access");
    // The bot restarts for the new setting of its cluster, and a command that is sent meanwhile times out.
    await until({ what: "the bot's restart", withinMs: 60_000, everyMs: 1_000 }, async () => {
      const { stdout } = await cluster.kubectl("admin", "-n", "countersign", "logs", "deployment/countersign");
      assert.match(stdout, /"restarting".*countersign is listening/s);
      return true;
    });
    await slack.waitForConnections(1, 60_000);
    await change(grant);
    assert.equal((await cluster.kubectl("alice", "-n", "shop", "get", "pods")).code, 0);
    for (const step of [`ana: ${exec}`, "ben: approve", "chloe: approve"]) await say(step);
    await waitFor(/^\s*v1$/m);
  });
});

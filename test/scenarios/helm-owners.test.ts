// Tests Helm among a workload's other owners: which path `rollback` takes, and what Argo CD would revert.
import assert from "node:assert/strict";
import { delimiter, dirname } from "node:path";
import { test } from "node:test";
import type { JsonObject } from "../../demo/cluster/json.ts";
import { helmSample, revisionSecret } from "../../demo/cluster/seed/helm.ts";
import { deployment } from "../../demo/cluster/seed/workload.ts";
import { repository } from "../../demo/gitops/seed.ts";
import { seedApps } from "../../demo/gitops/start.ts";
import { oneApproval, sendCommand } from "../support/chat.ts";
import { waitForMatch } from "../support/gitops-story.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { startSampleControllers } from "../support/sample-controllers.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

test("releases on one bot", async (t) => {
  // Planning a rollback only looks whether the program exists.
  const { PATH } = process.env;
  process.env.PATH = `${dirname(writeTemporaryFile(t, "helm", ""))}${delimiter}${PATH}`;
  t.after(() => Object.assign(process.env, { PATH }));
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const { objects } = testEnv.cluster;
  const apiGroup = "rbac.authorization.k8s.io";
  objects.put({
    apiVersion: `${apiGroup}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: "everything" },
    roleRef: { apiGroup, kind: "ClusterRole", name: "cluster-admin" },
    subjects: [{ apiGroup, kind: "User", name: "countersign" }],
  });
  for (const object of helmSample()) objects.put(object);
  const controllers = await startSampleControllers(
    testEnv.cluster,
    seedApps(testEnv.cluster, testEnv.directory),
    assert.ifError,
  );
  t.after(controllers.stop);
  await testEnv.startBot({ pace: noRateLimit });
  const release = (name: string, revisions: readonly JsonObject[][]) => {
    for (const [index, all] of revisions.entries())
      objects.put(
        revisionSecret({ name, revision: index + 1, objects: all, status: index === 0 ? "superseded" : "deployed" }),
      );
  };

  await t.test(
    "Guarantee (delivery): A rollback goes through Helm only if the Helm rollback reverts the named workload",
    async () => {
      const annotations = { "meta.helm.sh/release-name": "pair", "meta.helm.sh/release-namespace": "web" };
      const workload = (image: string) =>
        deployment({ namespace: "web", name: image.slice(0, -3), image, annotations });
      for (const image of ["front:v1", "front:v2", "back:v1", "back:v2"]) {
        objects.put(workload(image), "helm");
        await waitForMatch(image, () => JSON.stringify(objects.list("ReplicaSet", "web")), new RegExp(image));
      }
      release("pair", [["front:v2", "back:v1"].map(workload), ["front:v2", "back:v2"].map(workload)]);
      assert.match(await sendCommand(testEnv, ana, "rollback web/deployment/back --dry-run"), /by helm rollback/);
      assert.match(
        await sendCommand(testEnv, ana, "rollback web/deployment/front --dry-run"),
        /Only the workload.*same pod template for front/,
      );
    },
  );

  await t.test("Guarantee (delivery): A Helm rollback names what it leaves in the pod template", async () => {
    const annotations = { "meta.helm.sh/release-name": "solo", "meta.helm.sh/release-namespace": "web" };
    const workload = (image: string) => deployment({ namespace: "web", name: "solo", image, annotations });
    const rolledOut = (what: string) =>
      waitForMatch(what, () => JSON.stringify(objects.list("ReplicaSet", "web")), new RegExp(what));
    const where = { kind: "Deployment", namespace: "web", name: "solo" };
    objects.put(workload("solo:v1"), "helm");
    await rolledOut("solo:v1");
    objects.put(workload("solo:v2"), "helm");
    await rolledOut("solo:v2");
    release("solo", [[workload("solo:v1")], [workload("solo:v2")]]);
    assert.doesNotMatch(
      await sendCommand(testEnv, ana, "rollback web/deployment/solo --dry-run"),
      /restored|could not/,
    );
    // The release's earlier revision has another image than the workload's.
    release("solo", [[workload("solo:v0")], [workload("solo:v2")]]);
    assert.match(
      await sendCommand(testEnv, ana, "rollback web/deployment/solo --dry-run"),
      /by helm rollback.*Not restored from revision 1 of solo: containers\[\w+\]\.image has another value\./s,
    );
    objects.edit(where, { spec: { template: { metadata: { annotations: { "by-hand": "yes" } } } } });
    assert.match(
      await sendCommand(testEnv, ana, "helm rollback solo -n web --dry-run"),
      /Not restored from Helm revision 1 in solo: pod annotation by-hand stays\./,
    );
  });

  await t.test("a Helm change that Argo CD would revert is refused", async () => {
    release(
      "website",
      repository["apps/website"].map((commit) => [commit.deployment]),
    );
    await waitForMatch(
      "website is in sync",
      () => JSON.stringify(objects.list("Application")),
      /^(?=.*"Healthy")(?=.*"Synced")/s,
    );
    assert.match(await sendCommand(testEnv, ana, "helm rollback website -n web"), /website would revert \S+image/);
  });
  await controllers.stop();
});

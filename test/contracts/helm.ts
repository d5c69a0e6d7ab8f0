// The contract of `helm rollback`, which the real program and its fake both pass on the sample cluster.
// The fake only fills in values and runs no hooks, so upgrades and tests have stories with the real program.

import assert from "node:assert/strict";
import { chmodSync } from "node:fs";
import { dirname } from "node:path";
import { test } from "node:test";
import { helmSample, revisionSecret } from "../../demo/cluster/seed/helm.ts";
import { listAt, textAt } from "../../src/core/json/json.ts";
import { releaseIn } from "../../src/core/records/helm.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { openVerbHarness } from "../commands/harness.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";

const settings = (release: string, name: string, size: string) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: {
    name: `${release}-${name}`,
    namespace: "web",
    labels: { "app.kubernetes.io/managed-by": "Helm" },
    annotations: { "meta.helm.sh/release-name": release, "meta.helm.sh/release-namespace": "web" },
  },
  data: { size },
});

function release(name: string) {
  const [old, live] = [
    [settings(name, "kept", "small"), settings(name, "removed", "small")],
    [settings(name, "kept", "large"), settings(name, "added", "large")],
  ];
  return [
    revisionSecret({ name, revision: 1, status: "superseded", objects: old }),
    revisionSecret({ name, revision: 2, status: "deployed", objects: live }),
    ...live,
  ];
}

/** `command` starts the program. */
export function helmContract(title: string, command: readonly string[]): void {
  test(`${title} rolls a release back`, async (t) => {
    const script = writeTemporaryFile(
      t,
      "helm",
      `#!/bin/sh\nexec ${command.map((word) => `'${word}'`).join(" ")} "$@"\n`,
    );
    chmodSync(script, 0o700);
    const bench = await openVerbHarness({}, [...helmSample(), ...["good", "denied"].flatMap(release)], dirname(script));
    t.after(() => bench.close());
    const helm = await bench.ports.clusters.get("production")?.helm(bench.ports.manifests);
    assert.ok(helm !== undefined);
    const planned = async (name: string) => {
      const plan = await bench.plan(`helm rollback ${name} -n web`);
      const change = isRefusal(plan) ? undefined : releaseIn(plan.changes);
      assert.ok(change !== undefined, JSON.stringify(plan));
      return () =>
        helm.run(change, { requestId: "r-1234567", requester: "Ana", checkBeforeSend: async () => null }, []);
    };
    const statuses = async (name: string) => {
      const history = await helm.history({ name, namespace: "web" });
      return isRefusal(history) ? history : history.map(({ status }) => status);
    };

    await t.test("it changes, creates and deletes objects, and stores one revision however often it runs", async () => {
      const run = await planned("good");
      assert.equal(await run(), null);
      const sizes = bench.sample.objects
        .list("ConfigMap", "web")
        .map((one) => `${textAt(one, "metadata", "name")}=${textAt(one, "data", "size")}`);
      assert.deepEqual(sizes.filter((one) => one.startsWith("good-")).sort(), [
        "good-kept=small",
        "good-removed=small",
      ]);
      const created = bench.sample.objects.get({ kind: "ConfigMap", namespace: "web", name: "good-removed" });
      const managers = listAt(created, "metadata", "managedFields").map((one) => textAt(one, "manager"));
      assert.deepEqual(managers, ["helm"]);
      assert.match(String(await run()), /changed after it was approved/);
      assert.deepEqual(await statuses("good"), ["deployed", "superseded", "superseded"]);
    });

    await t.test("a write that the server refuses leaves a failed revision", async () => {
      const run = await planned("denied");
      bench.sample.failNext({ method: "PATCH", path: /denied-kept/ }, { status: 403 });
      assert.notEqual(await run(), null);
      assert.deepEqual(await statuses("denied"), ["failed", "superseded", "superseded"]);
    });
  });
}

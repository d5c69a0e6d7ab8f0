// Tests that events are redacted by their pod's spec where no watch runs, as in the command line.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import { startSampleCluster } from "../../../demo/cluster/cluster.ts";
import { demoTokens, seedDemo } from "../../../demo/cluster/seed/demo.ts";
import { listEvents } from "../../../src/commands/cluster/workloads/events.ts";
import { asClusterName } from "../../../src/core/ids.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { openClusters } from "../../../src/integrations/kubernetes/clusters.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";

test("without a watch, the pods are listed before their events", async (t) => {
  const sample = await startSampleCluster({ seed: seedDemo, tokens: demoTokens((user) => `token-of-${user}`) });
  t.after(() => sample.stop());
  const metadata = { namespace: "shop", name: "till" };
  const containers = [{ name: "app", image: "till:v1", env: [{ name: "DB_PASSWORD", value: "marmalade" }] }];
  sample.objects.put({ apiVersion: "v1", kind: "Pod", metadata, spec: { containers } });
  const involvedObject = { kind: "Pod", ...metadata };
  sample.objects.put({ apiVersion: "v1", kind: "Event", metadata, involvedObject, message: "tried marmalade" });

  const file = writeTemporaryFile(t, "kubeconfig", JSON.stringify(sample.kubeconfig("admin")));
  const access = { kind: "kubeconfig", file, context: null } as const;
  const clusters = await openClusters({
    clusters: [{ name: asClusterName("dev"), environment: "dev", access, isDefault: true, unstablePaths: [] }],
    clock: systemClock,
    random: randomBytes,
    log: { debug() {}, info() {}, warn() {}, error() {} },
    version: "0.0.0",
    secretTagKey: Buffer.alloc(32, 3),
  });
  t.after(() => clusters.close());

  const cluster = clusters.get("dev");
  assert.ok(cluster !== null);
  assert.match(
    JSON.stringify(await listEvents(cluster, { namespace: "shop" })),
    /tried \[redacted: hidden in the spec\]/,
  );
});

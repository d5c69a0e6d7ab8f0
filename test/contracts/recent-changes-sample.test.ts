// Runs the recent-changes contract on the sample cluster.
import { randomBytes } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startSampleCluster } from "../../demo/cluster/cluster.ts";
import { asClusterName } from "../../src/core/ids.ts";
import type { Json } from "../../src/core/json/json.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { openClusters } from "../../src/integrations/kubernetes/clusters.ts";
import { readLines } from "../support/read-lines.ts";
import { type ChangesHarness, recentChangesContract } from "./recent-changes.ts";

async function openSample(): Promise<ChangesHarness> {
  const namespace = "recent-changes";
  const sample = await startSampleCluster({
    tokens: { admin: { user: "admin", groups: ["system:masters"] } },
    seed: [{ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }],
  });
  const directory = await mkdtemp(join(tmpdir(), "recent-changes-"));
  const file = join(directory, "kubeconfig");
  sample.kubeconfig("admin", file);
  const clusters = await openClusters({
    clusters: [
      {
        name: asClusterName("sample"),
        environment: "test",
        isDefault: true,
        unstablePaths: [],
        access: { kind: "kubeconfig", file, context: null },
      },
    ],
    clock: systemClock,
    random: randomBytes,
    version: "0.0.0",
    secretTagKey: Buffer.alloc(32, 3),
    log: { debug() {}, info() {}, warn() {}, error() {} },
  });
  clusters.start();
  await clusters.whenWarm();
  const cluster = clusters.get("sample");
  if (cluster === null) throw new Error("the cluster is not open");
  const authorization = "Bearer admin";
  return {
    cluster,
    namespace,
    async send(method, path, body, type = "application/json") {
      const answer = await fetch(`${sample.url}${path}`, {
        method,
        headers: { authorization, "content-type": type },
        body: body === undefined ? null : JSON.stringify(body),
      });
      return { status: answer.status, body: (await answer.json()) as Json };
    },
    async lines(path, accept, count) {
      const answer = await fetch(`${sample.url}${path}`, { headers: { authorization, accept } });
      return { status: answer.status, lines: answer.body === null ? [] : await readLines(answer.body, count) };
    },
    async close() {
      await clusters.close();
      await sample.stop();
      await rm(directory, { recursive: true });
    },
  };
}

recentChangesContract(openSample);

// Runs the recent-changes contract on a real API server.
import { randomBytes } from "node:crypto";
import { after } from "node:test";
import { Agent, request } from "undici";
import { asClusterName } from "../../src/core/ids.ts";
import type { Json } from "../../src/core/json/json.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { openClusters } from "../../src/integrations/kubernetes/clusters.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, type TestCluster } from "../cluster/test-cluster.ts";
import { readLines } from "../support/read-lines.ts";
import { type ChangesHarness, recentChangesContract } from "./recent-changes.ts";

let starting: Promise<TestCluster> | null = null;
const realCluster = (): Promise<TestCluster> => (starting ??= startTestCluster());
after(async () => await (await realCluster()).stop());

async function openReal(): Promise<ChangesHarness> {
  const real = await realCluster();
  const namespace = "recent-changes";
  await createNamespace(real, namespace);
  const clusters = await openClusters({
    clusters: [
      {
        name: asClusterName("real"),
        environment: "test",
        isDefault: true,
        unstablePaths: [],
        access: { kind: "kubeconfig", file: real.kubeconfig("admin"), context: null },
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
  const cluster = clusters.get("real");
  if (cluster === null) throw new Error("the cluster is not open");
  const dispatcher = new Agent({ connect: { ca: real.caPem } });
  const authorization = `Bearer ${real.tokenOf("admin")}`;
  return {
    cluster,
    namespace,
    async send(method, path, body, type = "application/json") {
      const answer = await request(`${real.server}${path}`, {
        dispatcher,
        method: method as "POST",
        headers: { authorization, "content-type": type },
        body: body === undefined ? null : JSON.stringify(body),
      });
      return { status: answer.statusCode, body: (await answer.body.json()) as Json };
    },
    async lines(path, accept, count) {
      const answer = await request(`${real.server}${path}`, { dispatcher, headers: { authorization, accept } });
      return { status: answer.statusCode, lines: await readLines(answer.body, count) };
    },
    async close() {
      await clusters.close();
      await dispatcher.destroy();
    },
  };
}

recentChangesContract(openReal);

// Runs the cases for the fields of an apply on the sample cluster.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { startSampleCluster } from "../../../demo/cluster/cluster.ts";
import { openBot } from "./bot.ts";
import { testFields } from "./fields-cases.ts";
import { openClient } from "./fields-stage.ts";

const namespace = "shop";
const sample = await startSampleCluster({
  tokens: { token: { user: "admin", groups: ["system:masters"] } },
  seed: [{ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }],
  clock: { kind: "stepped", startMs: Date.UTC(2026, 0, 1) },
});
const directory = mkdtempSync(join(tmpdir(), "apply-fields-"));
const kubeconfig = join(directory, "kubeconfig");
sample.kubeconfig("admin", kubeconfig);
const bot = await openBot(kubeconfig);
after(async () => {
  await bot.close();
  await sample.stop();
  rmSync(directory, { recursive: true, force: true });
});

testFields({ bot, namespace, ...openClient(bot) });

// Plays the demo's story of a pod that is killed for memory, with the `npm run say` line that the manual gives.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { promisify } from "node:util";
import { startSampleCluster } from "../../demo/cluster/cluster.ts";
import { billing } from "../../demo/cluster/seed/billing.ts";
import { numberAt } from "../../src/core/json/json.ts";

const page = readFileSync(new URL("../../docs/use/resources.md", import.meta.url), "utf8");
const story = [...(/^npm run say -- (.*)$/m.exec(page)?.[1] ?? "").matchAll(/"([^"]+)"/g)].map(([, step = ""]) => step);

/** Returns what each step printed. */
async function say(steps: readonly string[]): Promise<readonly string[]> {
  const { stdout } = await promisify(execFile)(process.execPath, ["demo/say/main.ts", ...steps]);
  return stdout.split(/^> /m).slice(1);
}

test("a pod that is killed for memory is fixed in two taps and two approvals", async () => {
  const counts = [/: press /, /: approve$/].map((pattern) => story.filter((step) => pattern.test(step)).length);
  assert.deepEqual([story.length, ...counts], [5, 2, 2]);
  const slips = [
    "ana: set resources invoices --requests cpu=500 --limits memory=512m",
    "ana: give invoices 1Gi memory",
    "ana: raise the memory limit of invoices to 600MB",
    "ana: set resources invoices",
  ];
  const [status, why, , approval, done, healthy, slip, give, raise, form] = await say([
    ...story,
    "ana: diagnose invoices",
    ...slips,
  ]);
  assert.match(status ?? "", /0 of 2 ready/);
  assert.match(why ?? "", /runs out of memory: it needs more than its limit of 256Mi/);
  assert.match(approval ?? "", /limits.memory: 256Mi → 512Mi/);
  assert.match(done ?? "", /Done and verified/);
  assert.match(healthy ?? "", /billing\/invoices looks well/);
  assert.match(slip ?? "", /Type \/ops set resources invoices --requests cpu=500m --limits memory=512Mi\n/);
  assert.match(give ?? "", /set resources invoices --limits memory=1Gi/);
  assert.match(raise ?? "", /set resources invoices --limits memory=600Mi/);
  assert.match(form ?? "", /cpu=50m,memory=512Mi/);
});

test("its pods recover once the limit is high enough, and not before", async (t) => {
  const clock = { kind: "stepped", startMs: Date.UTC(2026, 10, 21) } as const;
  const sample = await startSampleCluster({ tokens: {}, clock });
  t.after(() => sample.stop());
  const readyWith = (limit: string): number => {
    for (const manifest of billing("readers"))
      sample.objects.put(JSON.parse(JSON.stringify(manifest).replaceAll("256Mi", limit)));
    sample.advance(120_000);
    const invoices = sample.objects.get({ kind: "Deployment", namespace: "billing", name: "invoices" });
    return numberAt(invoices, 0, "status", "readyReplicas");
  };
  assert.deepEqual(["256Mi", "379Mi", "380Mi"].map(readyWith), [0, 0, 2]);
});

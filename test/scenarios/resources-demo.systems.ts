// Plays the demo's story of a pod that is killed for memory, with the `npm run say` line that the manual gives.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { promisify } from "node:util";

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
  const [status, why, card, , done, healthy, slip, give, raise, form] = await say([
    ...story,
    "ana: diagnose invoices",
    ...slips,
  ]);
  assert.match(status ?? "", /0 of 2 ready/);
  assert.match(why ?? "", /runs out of memory: it needs more than its limit of 256Mi/);
  assert.match(card ?? "", /limits.memory: 256Mi → 512Mi/);
  assert.match(done ?? "", /Done and verified/);
  assert.match(healthy ?? "", /billing\/invoices looks well/);
  assert.match(slip ?? "", /Type \/ops set resources invoices --requests cpu=500m --limits memory=512Mi\n/);
  assert.match(give ?? "", /set resources invoices --limits memory=1Gi/);
  assert.match(raise ?? "", /set resources invoices --limits memory=600Mi/);
  assert.match(form ?? "", /cpu=50m,memory=512Mi/);
});

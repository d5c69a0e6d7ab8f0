// Finds assertions that limit elapsed wall time. They fail by chance on a busy machine.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { test } from "node:test";

const now = String.raw`(?:(?:Date|performance)\.now|process\.hrtime\.bigint|process\.uptime)\(\)`;
const namesIn = (text: string, value: string): readonly string[] =>
  [...text.matchAll(new RegExp(String.raw`\b(?:const|let) (\w+) = ${value}`, "g"))].map(([, name = ""]) => name);

/** Allowed are a lower limit, `now - began > limit`, and a loop that gives up, `if (now > deadline) assert.fail()`. */
function wallTimeLimits(text: string): readonly string[] {
  const elapsed = `${now} - (?:${namesIn(text, `${now};`).join("|") || "$^"})\\b`;
  const measured = namesIn(text, `.*${elapsed}`).map((name) => String.raw`\b${name}\)* [<>]|[^=][<>]=? ${name}\b`);
  const limit = new RegExp(
    [String.raw`${now}(?: - [\w.]+)?\)* <=? (?!\w+\.now\(\)\))`, `[^=]>=? ${now} - [a-z]`, ...measured].join("|"),
  );
  return (text.match(/\bassert(?:\.ok|\.equal)?\([^;]*;/g) ?? []).filter((assertion) => limit.test(assertion));
}

test("no assertion limits wall time", () => {
  const found = globSync("test/**/*.ts")
    .filter((file) => !file.startsWith("test/released/") && !import.meta.filename.endsWith(file))
    .flatMap((file) => wallTimeLimits(readFileSync(file, "utf8")).map((assertion) => `${file}: ${assertion}`));
  const instead =
    "Limit CPU time (test/support/cpu-time.ts), hold the timers (test/support/held-clock.ts), or assert an order.";
  assert.deepEqual(found, [], `${found.join("\n")}\n${instead}`);
});

for (const [code, limits] of [
  ["assert.ok(performance.now() - began < 1_000);", 1],
  ["assert.ok(\n  Date.now() - began <= limitMs,\n);", 1],
  ["assert.ok(1_000 > Date.now() - began);", 1],
  ["assert.ok(Date.now() < began + 1_000);", 1],
  ["const took = Date.now() - began;\nassert.ok(took < 50);", 1],
  ["const rate = 320 / (Date.now() - began);\nassert.ok(rate >= 200);", 1],
  ["assert.ok(Date.now() <= clock.now());", 0],
  ["assert.ok(Date.now() - began > 29_000);", 0],
  ["const took = threadCpuMs(work);\nassert.ok(took < 50);", 0],
] as const)
  test(`${JSON.stringify(code)} is ${limits === 0 ? "allowed" : "found"}`, () =>
    assert.equal(wallTimeLimits(`const began = Date.now();\n${code}`).length, limits));

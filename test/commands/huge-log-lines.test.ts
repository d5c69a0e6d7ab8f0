// Tests `logs` where a container writes lines that are larger than an answer.

import assert from "node:assert/strict";
import { test } from "node:test";
import { LastLines } from "../../src/integrations/kubernetes/last-lines.ts";
import { podRedactor } from "../../src/kubernetes/pod-output.ts";
import { openVerbHarness } from "./harness.ts";

test("logs shows the start of a huge line and the lines around it, and says what --grep could not search", async (t) => {
  const bench = await openVerbHarness();
  t.after(() => bench.close());
  const [pod] = bench.sample.objects.list("Pod", "shop").filter(({ metadata }) => metadata.name.startsWith("search-"));
  const name = pod?.metadata.name ?? "";
  const write = (line: string) => bench.sample.writeLog({ namespace: "shop", name, container: "search" }, line);
  write("before it");
  write(`payload ${"x".repeat(1_100_000)} needle`);
  assert.match(
    await bench.read(`logs shop/pod/${name}`),
    /before it\npayload x+… \(the start of a line of at least 1100015 bytes\)\n.*Of 1 very long line/s,
  );
  assert.match(
    await bench.read(`logs shop/pod/${name} --grep needle`),
    /no matching lines. Of 1 very long line, only the start/,
  );
  for (let count = 0; count < 6; count += 1) write("y".repeat(200_000));
  assert.match(await bench.read(`logs shop/pod/${name} --grep before`), /Only its last 4 lines could be searched/);
});

function read(text: string, chunkBytes: number): LastLines {
  const lines = new LastLines({ maxBytes: 16_000, maxLineBytes: 4_000 }, podRedactor({}));
  const bytes = Buffer.from(text);
  for (let from = 0; from < bytes.length; from += chunkBytes) lines.add(bytes.subarray(from, from + chunkBytes));
  return lines;
}

test("a huge line keeps its start, wherever it stands and however the log arrives", () => {
  const huge = `start ${"é".repeat(50_000)}`;
  for (const text of [huge, `${huge}\n`, `one\n${huge}`, `one\n${huge}\ntwo\n`, `${huge}\n${huge}\ntwo`])
    for (const chunkBytes of [7, 4_096, 1_000_000]) {
      const lines = read(text, chunkBytes);
      const shown = lines.text.replaceAll(/start é+… \(the start of a line of at least \d+ bytes\)/g, "HUGE");
      assert.equal(shown.trimEnd(), text.replaceAll(huge, "HUGE").trimEnd());
      assert.equal(lines.hasDropped, false);
    }
});

test("Guarantee (secrets): Cutting a long log line never shows a part of a secret", () => {
  const token = `ghp_${"Zq7".repeat(12)}`;
  for (const offset of [3_990, 8_070, 8_080, 8_090])
    assert.doesNotMatch(read(`${"a ".repeat(offset / 2)}${token} ${"b".repeat(20_000)}\n`, 999).text, /Zq7/);
});

test("a log has the same lines just below and just above the size at which it is split", () => {
  const ends = ["", "\n", "last", "last\n"];
  for (const text of [0, 39, 40, 41].flatMap((count) => ends.map((end) => `${"x".repeat(99)}\n`.repeat(count) + end)))
    for (const chunkBytes of [7, 4_000, 1_000_000]) {
      const lines = read(text, chunkBytes);
      const count = text.match(/[^\n]*\n|[^\n]+$/g)?.length ?? 0;
      assert.deepEqual([lines.text, lines.count, lines.shortened, lines.hasDropped], [text, count, 0, false]);
    }
});

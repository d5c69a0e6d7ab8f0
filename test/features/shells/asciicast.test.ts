// Tests the file that a recording is: asciicast v2, whatever bytes a pod prints and wherever they are split.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { Asciicast } from "../../../src/features/shells/recording/asciicast.ts";
import { sampleShell } from "../../store/shell-samples.ts";
import { parseCast } from "./recording-fixture.ts";

const start = 1_800_000_000_000;
const newCast = () => new Asciicast(sampleShell(), { columns: 80, rows: 24 }, start);

test("output and resizes have their times, which never go back", () => {
  const cast = newCast();
  cast.output(Buffer.from('$ echo "\\"\r\n\x1b[0m'), start + 1);
  cast.resize({ columns: 90, rows: 24 }, start + 1_000);
  cast.resize({ columns: 100, rows: 30 }, start + 1_500);
  cast.output(Buffer.from("€").subarray(0, 2), start + 2_000);
  cast.output(Buffer.from("€").subarray(2), start + 2_250);
  cast.output(Buffer.from("a"), start - 60_000);
  cast.resize({ columns: 1, rows: 2 }, start + 3_000);
  cast.end(start + 4_000);

  const { header, events } = parseCast(cast.take().bytes);
  assert.deepEqual(header, {
    version: 2,
    width: 80,
    height: 24,
    timestamp: start / 1000,
    title: "sh-4k7m2qx: ana in prod/shop/cart-0, container cart",
    command: "sh",
  });
  assert.deepEqual(events, [
    [0.001, "o", '$ echo "\\"\r\n\x1b[0m'],
    [1.5, "r", "100x30"],
    [2.25, "o", "€"],
    [2.25, "o", "a"],
    [3, "r", "1x2"],
  ]);
});

test("any bytes, split anywhere, read as a TextDecoder reads them whole", async () => {
  const edges = [
    0, 0x22, 0x5c, 0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbb, 0xbf, 0xc1, 0xc2, 0xe0, 0xed, 0xef, 0xf0, 0xf4, 0xf5,
  ];
  const byte = fc.oneof(fc.constantFrom(...edges), fc.nat(255));
  const ascii = fc.array(fc.nat(127), { maxLength: 12 });
  const character = fc.string({ unit: "binary", maxLength: 2 }).map((text) => [...Buffer.from(text)]);
  const bytes = fc
    .array(fc.oneof(fc.array(byte, { maxLength: 4 }), character, ascii))
    .map((parts) => Buffer.from(parts.flat()));

  const property = fc.property(bytes, fc.integer({ min: 1, max: 20 }), (all, step) => {
    const cast = newCast();
    const pieces: Buffer[] = [];
    for (let at = 0; at < all.length; at += step) {
      cast.output(all.subarray(at, at + step), start);
      if (at % 3 === 0) pieces.push(cast.take().bytes);
    }
    cast.end(start);

    const { output } = parseCast(Buffer.concat([...pieces, cast.take().bytes]));
    assert.equal(output, new TextDecoder("utf-8", { ignoreBOM: true }).decode(all));
  });
  await fc.assert(property, { numRuns: 300, seed: Number(process.env.PROPERTY_SEED ?? 1) });
});

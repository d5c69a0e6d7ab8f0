// Tests that text decodes the same however an editor saved it, or is refused with location and likely encoding.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { decodeText, readCopiedLine } from "../../src/core/text/decode-text.ts";

const text = "name: café\nwho: 渡辺 👍\n\nlast: 1\n";
const utf16be = (given: string) => Buffer.from(given, "utf16le").swap16();

function refused(bytes: Uint8Array): string {
  const read = decodeText(bytes);
  assert.ok(typeof read !== "string", `not refused: ${JSON.stringify(read)}`);
  return `${read.line}: ${read.message}. ${read.hint}`;
}

describe("the same text", () => {
  const saved: readonly (readonly [string, Uint8Array])[] = [
    ["UTF-8", Buffer.from(text)],
    ["UTF-8 with a mark", Buffer.from(`\uFEFF${text}`)],
    ["UTF-16, little end first", Buffer.from(`\uFEFF${text}`, "utf16le")],
    ["UTF-16, big end first", utf16be(`\uFEFF${text}`)],
    ["UTF-16 without a mark", Buffer.from(text, "utf16le")],
    ["UTF-16 without a mark, big end first", utf16be(text)],
    ["line ends of Windows", Buffer.from(text.replaceAll("\n", "\r\n"))],
    ["line ends of the old Mac", Buffer.from(text.replaceAll("\n", "\r"))],
    ["UTF-16 with line ends of Windows", Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le")],
  ];
  for (const [name, bytes] of saved) test(name, () => assert.equal(decodeText(bytes), text));

  test("any text that is saved as UTF-8", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "grapheme" }), (given) => {
        const written = `#${given}`;
        assert.equal(decodeText(Buffer.from(written)), written.replace(/\r\n?/g, "\n"));
      }),
    );
  });

  test("nothing is an empty text", () => assert.equal(decodeText(new Uint8Array()), ""));
});

describe("refused", () => {
  test("Windows-1252: with line, byte, character, and how to save it", () => {
    const says = refused(Buffer.from("# ok é\n", "latin1"));
    assert.match(
      says,
      /^1: is not UTF-8 but probably Windows-1252: line 1 holds the byte 0xE9 \(byte 6 of all\), which is “é”/,
    );
    assert.match(says, /iconv -f WINDOWS-1252 -t UTF-8 FILE/);
  });

  test("the place is right behind good characters, and behind a replacement character that was typed", () => {
    const bytes = Buffer.concat([Buffer.from("渡辺\n\uFFFD👍 "), Buffer.of(0x93), Buffer.from("x\nrest")]);
    assert.match(refused(bytes), /^2: .*line 2 holds the byte 0x93 \(byte 16 of all\), which is “\u201C”/);
  });

  test("any byte that breaks UTF-8 is found where it stands", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "grapheme" }), fc.integer({ min: 0xf8, max: 0xff }), (before, byte) => {
        const start = Buffer.from(`#${before.replaceAll("\0", "")}`);
        const says = refused(Buffer.concat([start, Buffer.of(byte), Buffer.from("\nx")]));
        assert.ok(says.includes(`(byte ${start.length + 1} of all)`), says);
      }),
    );
  });

  test("what is no text at all", () => {
    assert.match(refused(gzipSync("x")), /compressed with gzip.*gunzip/);
    assert.match(refused(Buffer.of(0x89, 0x50, 0x4e, 0x47, 0, 0, 0xff)), /is no text/);
    assert.match(refused(Buffer.from([0xff, 0xfe, 0x41])), /UTF-16 and is damaged/);
  });
});

test("a line that a message asks for is the same with the message's quotation marks around it", () => {
  for (const copied of ["accept 0123", " accept 0123\r\n", '"accept 0123"\n', "“accept 0123”", "'accept 0123'"])
    assert.equal(readCopiedLine(Buffer.from(copied), "accept-log"), "accept 0123", copied);
});

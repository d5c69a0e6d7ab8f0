// Tests that the stream of a command frees what it has read, and nothing that it still needs.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { Duplex } from "node:stream";
import { test } from "node:test";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { readExecStream } from "../../../src/integrations/kubernetes/exec-stream.ts";

/** RFC 6455, section 5.2. `first` has the bit of the last fragment, and the opcode. */
function frame(first: number, ...parts: readonly Buffer[]): Buffer {
  const payload = Buffer.concat(parts);
  const length = payload.length < 126 ? [payload.length] : [126, payload.length >> 8, payload.length & 255];
  return Buffer.concat([Buffer.of(first, ...length), payload]);
}

test("output arrives whole however its frames are split, and the chunks before the last message are freed", async () => {
  const [a, b, c] = [randomBytes(9_000), randomBytes(5_000), randomBytes(5_000)];
  const wire = Buffer.concat([
    frame(0x82, Buffer.of(1), a),
    frame(0x02, Buffer.of(1), b),
    frame(0x89, Buffer.from("a ping between two fragments")),
    frame(0x80, c),
    frame(0x82, Buffer.of(3), Buffer.from('{"status":"Success"}')),
  ]);
  for (const size of [4, 1_000, 4_096, 9_005, wire.length]) {
    const socket = new Duplex({ read: () => undefined, write: (_chunk, _encoding, done) => done() });
    const output: Buffer[] = [];
    const { ended } = readExecStream(socket, {
      clock: systemClock,
      onOutput: (bytes) => output.push(Buffer.from(bytes)),
    });
    const chunks: Buffer[] = [];
    for (let from = 0; from < wire.length; from += size)
      chunks.push(Buffer.from(new Uint8Array(wire.subarray(from, from + size)).buffer));
    for (const chunk of [...chunks, null]) socket.push(chunk);
    assert.deepEqual(await ended, { kind: "exited", exitCode: 0 });
    assert.ok(Buffer.concat(output).equals(Buffer.concat([a, b, c])), `in chunks of ${size}`);
    if (size >= 1_000) assert.equal(chunks.slice(0, -1).filter(({ length }) => length > 0).length, 0);
  }
});

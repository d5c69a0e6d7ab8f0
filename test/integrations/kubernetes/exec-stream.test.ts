// Tests that the stream of a command frees what it has read, and nothing that it still needs.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { Duplex } from "node:stream";
import { test } from "node:test";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { openSpdy } from "../../../src/integrations/kubernetes/exec/spdy.ts";
import { readExecStream } from "../../../src/integrations/kubernetes/exec/stream.ts";
import { openWebSocket } from "../../../src/integrations/kubernetes/exec/websocket.ts";
import { podRedactor } from "../../../src/kubernetes/pod-output.ts";

/** RFC 6455, section 5.2. `first` has the bit of the last fragment, and the opcode. */
function frame(first: number, ...parts: readonly Buffer[]): Buffer {
  const payload = Buffer.concat(parts);
  const length = payload.length < 126 ? [payload.length] : [126, payload.length >> 8, payload.length & 255];
  return Buffer.concat([Buffer.of(first, ...length), payload]);
}

function receive(openTransport, wire: Buffer, size: number) {
  const [output, written, chunks] = [[], [], []] as Buffer[][];
  const write = (chunk, _encoding, done) => done(void written.push(chunk));
  const socket = new Duplex({ read: () => undefined, write });
  const onOutput = (bytes) => output.push(Buffer.from(bytes));
  const stream = readExecStream(socket, { clock: systemClock, redact: podRedactor({}), openTransport, onOutput });
  for (let from = 0; from < wire.length; from += size)
    chunks.push(Buffer.from(new Uint8Array(wire.subarray(from, from + size)).buffer));
  setImmediate(() => {
    for (const chunk of chunks) socket.push(chunk);
    setImmediate(() => socket.push(null));
  });
  return { ...stream, ...stream.transport, output, written, chunks };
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
    const { ended, output, chunks } = receive(openWebSocket, wire, size);
    assert.deepEqual(await ended, { kind: "exited", exitCode: 0 });
    assert.ok(Buffer.concat(output).equals(Buffer.concat([a, b, c])), `in chunks of ${size}`);
    if (size >= 1_000) assert.equal(chunks.slice(0, -1).filter(({ length }) => length > 0).length, 0);
  }
});

/** The SPDY draft 3.1, section 2.2. `start` is the first word in hex: a stream's id, or 8003 and a control type. */
function spdyFrame(start: string, payload: Buffer, flags = 0): Buffer {
  const header = Buffer.from(`${start}0${flags}${payload.length.toString(16).padStart(6, "0")}`, "hex");
  return Buffer.concat([header, payload]);
}
const hex = (text: string) => Buffer.from(text, "hex");
const success = Buffer.from('{"status":"Success"}');

test("over SPDY, output arrives whole however its frames are split, and only the server's pings are answered", async () => {
  const [a, b] = [randomBytes(9_000), randomBytes(3)];
  const wire = Buffer.concat([
    spdyFrame("80030002", Buffer.concat([hex("00000005"), randomBytes(30)])),
    spdyFrame("00000005", a),
    spdyFrame("80030006", hex("00000002")),
    spdyFrame("80030006", hex("00000001")),
    spdyFrame("00000005", Buffer.alloc(0)),
    spdyFrame("00000001", success, 1),
    spdyFrame("00000007", b, 1),
    spdyFrame("80030003", hex("0000000500000005")),
    spdyFrame("00000005", Buffer.from("after the end of all streams")),
  ]);
  for (const size of [1, 7, 1_000, wire.length]) {
    const { ended, output, written, chunks } = receive(openSpdy, wire, size);
    assert.deepEqual(await ended, { kind: "exited", exitCode: 0 });
    assert.ok(Buffer.concat(output).equals(Buffer.concat([a, b])), `in chunks of ${size}`);
    assert.deepEqual(written.slice(1), [spdyFrame("80030006", hex("00000002"))]);
    assert.equal(chunks[0].length, 0);
  }
});

test("Guarantee (approvals): A script whose streams end without a whole status has an unknown outcome", async () => {
  const ends = ["00000001", "00000005", "00000007"].map((stream) => spdyFrame(stream, Buffer.alloc(0), 1));
  for (const wire of [Buffer.concat(ends), spdyFrame("00000001", success).subarray(0, -1), Buffer.alloc(0)])
    assert.equal((await receive(openSpdy, wire, 100).ended).kind, "lost");
});

test("a script is sent in one frame, and only once the server has accepted its stream", async () => {
  const accepted = (stream: string) => spdyFrame("80030002", hex(stream));
  for (const [wire, sent] of [
    [accepted("00000001"), []],
    [accepted("00000003"), [spdyFrame("00000003", Buffer.from("ü\n"), 1)]],
  ] as const) {
    const { ended, written, sendInput } = receive(openSpdy, wire, 100);
    sendInput("ü\n");
    await ended;
    assert.deepEqual(written.slice(1), sent);
  }
});

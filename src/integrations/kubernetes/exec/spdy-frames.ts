// Writes and reads the frames of SPDY/3.1 that `pods/exec` uses. No library for it is maintained.
// Source: the SPDY draft 3.1, section 2.2, and github.com/moby/spdystream, which has no flow control.

import { constants, deflateRawSync } from "node:zlib";

export const controlTypes = { synStream: 1, synReply: 2, resetStream: 3, ping: 6 } as const;

const version = 3;
const finFlag = 1;
const headerBytes = 8;
/** All header blocks of a connection are one zlib stream, which the first one begins. It needs no dictionary. */
const zlibHeader = Buffer.of(0x78, 0x01);

export interface FrameEvents {
  /** `id` is that of the stream or the ping. The rest of the frame is not read. */
  onControl(type: number, id: number): void;
  /** A frame may come in several parts. */
  onData(stream: number, data: Buffer): void;
  onFin(stream: number): void;
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

function frame(start: Buffer, flags: number, payload: Buffer): Buffer {
  const flagsAndLength = Buffer.of(flags, 0, 0, 0);
  flagsAndLength.writeUIntBE(payload.length, 1, 3);
  return Buffer.concat([start, flagsAndLength, payload]);
}

const controlFrame = (type: number, payload: Buffer): Buffer => frame(Buffer.of(0x80, version, 0, type), 0, payload);

export const pingFrame = (id: number): Buffer => controlFrame(controlTypes.ping, uint32(id));

/** Ends the stream. The server passes a frame on only when it is whole, so no command reads a part of it. */
export const lastDataFrame = (stream: number, data: Buffer): Buffer => frame(uint32(stream), finFlag, data);

/** Stream 1 must be opened first. */
export function synStreamFrame(stream: number, streamType: string): Buffer {
  const texts = ["streamtype", streamType].flatMap((text) => [uint32(text.length), Buffer.from(text)]);
  const headers = deflateRawSync(Buffer.concat([uint32(1), ...texts]), { finishFlush: constants.Z_SYNC_FLUSH });
  const parentAndPriority = Buffer.alloc(6);
  const payload = [uint32(stream), parentAndPriority, ...(stream === 1 ? [zlibHeader] : []), headers];
  return controlFrame(controlTypes.synStream, Buffer.concat(payload));
}

/** Returns a function that takes the connection's chunks. It keeps no reference to them, and at most 12 bytes. */
export function createFrameReader(events: FrameEvents): (chunk: Buffer) => void {
  const start = Buffer.alloc(headerBytes + 4);
  /** How much of the current frame has been read. */
  let position = 0;
  const isControl = (): boolean => start.readUInt8(0) >= 0x80;
  const frameBytes = (): number => headerBytes + (position < headerBytes ? 0 : start.readUIntBE(5, 3));
  return (chunk) => {
    for (let from = 0; from < chunk.length;) {
      const part = chunk.subarray(from, from + frameBytes() - position);
      if (position < start.length) part.copy(start, position);
      if (position >= headerBytes && !isControl()) events.onData(start.readUInt32BE(0), part);
      from += part.length;
      position += part.length;
      if (position < frameBytes()) continue;
      if (isControl() && position >= start.length) events.onControl(start.readUInt16BE(2), start.readUInt32BE(8));
      if (!isControl() && (start.readUInt8(4) & finFlag) !== 0) events.onFin(start.readUInt32BE(0));
      position = 0;
    }
  };
}

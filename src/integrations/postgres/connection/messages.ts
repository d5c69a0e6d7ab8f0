// Splits what a server sends into messages, and bounds each before it is held in memory.
// `pg` buffers a message of any length, and its parser loops for ever on an error message without an end.
// Source: PostgreSQL's manual, “Message Formats”.

import type { Notice, QueryOptions } from "../port.ts";

const headerBytes = 5;
/** The description of a row with all 1,664 columns takes 137 kB. */
const maxMessageBytes = 256 * 1024;
/** An error may quote a value of any size. Its code comes first. */
const maxErrorBytes = 16 * 1024;
const maxNoticeBytes = 4_000;
/** SCRAM has the most. */
const maxSignInMessages = 4;

/** Notifications and changed settings. */
const droppedTypes = "AS";
/** `COPY` to or from the client is not among them. */
const passedTypes = "RKZ123nsICTt";

export interface MessageSink {
  /** Asked before a row is read. A row that is not taken is skipped. */
  takesRow(bytes: number): boolean;
  /** Asked before a notice is read. Without a listener, it is skipped. */
  noticeListener?: () => QueryOptions["onNotice"];
  deliver(message: Buffer): void;
}

/** Returns the function that takes the socket's chunks. It throws at a message that PostgreSQL would not send. */
export function createMessageReader(sink: MessageSink): (chunk: Buffer) => void {
  const header = Buffer.alloc(headerBytes);
  const keptBytes = createSizeCheck(sink);
  let message: Buffer | null = null;
  let [filled, missing] = [0, 0];
  return (chunk) => {
    for (let offset = 0; offset < chunk.length;) {
      if (filled < headerBytes) {
        const copied = chunk.copy(header, filled, offset);
        [filled, offset] = [filled + copied, offset + copied];
        if (filled < headerBytes) return;
        missing = header.readInt32BE(1) - 4;
        message = allocate(header, keptBytes(typeOf(header), missing));
      }
      const end = Math.min(chunk.length, offset + missing);
      if (message !== null) filled += chunk.copy(message, filled, offset, end);
      [missing, offset] = [missing - (end - offset), end];
      if (missing > 0) return;
      filled = 0;
      if (message === null) continue;
      if (typeOf(message) === "N") sink.noticeListener?.()?.(parseNotice(message.subarray(headerBytes)));
      else sink.deliver(completed(message));
    }
  };
}

const typeOf = (message: Buffer): string => String.fromCharCode(message.readUInt8(0));

/** The function returns the size of the body to keep, or null to skip the message. */
function createSizeCheck(sink: MessageSink): (type: string, bytes: number) => number | null {
  let signInMessages = 0;
  return (type, bytes) => {
    if (bytes < 0) throw new Error("a message has a negative length");
    if (type === "D") return sink.takesRow(bytes) ? bytes : null;
    if (type === "E") return Math.min(bytes, maxErrorBytes) + 2;
    if (type === "N") return sink.noticeListener?.() === undefined ? null : Math.min(bytes, maxNoticeBytes);
    if (droppedTypes.includes(type)) return null;
    if (type === "R") signInMessages += 1;
    if (passedTypes.includes(type) && bytes <= maxMessageBytes && signInMessages <= maxSignInMessages) return bytes;
    throw new Error("a message is unexpected or too long");
  };
}

function allocate(header: Buffer, bodyBytes: number | null): Buffer | null {
  if (bodyBytes === null) return null;
  const message = Buffer.allocUnsafe(headerBytes + bodyBytes);
  header.copy(message);
  message.writeInt32BE(bodyBytes + 4, 1);
  return message;
}

function completed(message: Buffer): Buffer {
  const type = typeOf(message);
  if (type === "D") assertWholeRow(message);
  // One zero ends the last field, and one the list of fields.
  return type === "E" ? message.fill(0, message.length - 2) : message;
}

/** With a negative length, `pg` would read the same bytes again for each column. */
function assertWholeRow(message: Buffer): void {
  let offset = headerBytes + 2;
  for (let left = message.readInt16BE(headerBytes); left > 0; left -= 1) {
    const length = message.readInt32BE(offset);
    if (length < -1) throw new Error("a value has a negative length");
    offset += 4 + Math.max(length, 0);
  }
  if (offset !== message.length) throw new Error("a row's values do not fill it");
}

/**
 * Reads a notice of the server. `pg` keeps only its translated severity, by which a warning can't be told.
 * `body` is the message without its header, and may be cut. Each field is a letter, a text and a zero byte.
 */
function parseNotice(body: Buffer): Notice {
  const texts = body.toString("utf8").split("\0");
  const fields = new Map(texts.map((text) => [text.slice(0, 1), text.slice(1)]));
  return {
    severity: fields.get("V") ?? fields.get("S") ?? "",
    sqlState: fields.get("C") ?? "",
    message: fields.get("M") ?? "",
    detail: fields.get("D"),
    hint: fields.get("H"),
    context: fields.get("W"),
    isCut: body.length >= maxNoticeBytes,
  };
}

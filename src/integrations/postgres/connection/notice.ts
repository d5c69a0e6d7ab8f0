// Reads a notice of the server. `pg` keeps only its translated severity, by which a warning can't be told.

import type { Notice } from "../port.ts";

/** `body` is the message without its header, and may be cut. Each field is a letter, a text and a zero byte. */
export function parseNotice(body: Buffer): Notice {
  const texts = body.toString("utf8").split("\0");
  const fields = new Map(texts.map((text) => [text.slice(0, 1), text.slice(1)]));
  return {
    severity: fields.get("V") ?? fields.get("S") ?? "",
    sqlState: fields.get("C") ?? "",
    message: fields.get("M") ?? "",
    detail: fields.get("D"),
    hint: fields.get("H"),
  };
}

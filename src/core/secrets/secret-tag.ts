// Makes and finds the tags that stand for secret values.
import { createHmac } from "node:crypto";
import type { Mask } from "./secret-names.ts";

/**
 * Returns a tag such as `*** (4f1c09ab27de)`. The same value, field and key give the same tag, which reveals nothing
 * else.
 */
export function secretTag(key: Uint8Array, field: string, value: Uint8Array): string {
  const mac = createHmac("sha256", key).update(field, "utf8").update("\0").update(value).digest("hex");
  return `*** (${mac.slice(0, 12)})`;
}

/** The tags in the diffs of the named thing. Cards and the store use the same ones. */
export function diffTags(key: Uint8Array, name: string): Mask {
  return (secret) => secretTag(key, `diff of ${name}`, Buffer.from(secret, "utf8"));
}

/** Whether any text in it has a tag or a mark of redaction. Such a value must never be written anywhere. */
export const hasRedactedText = (value: unknown): boolean =>
  /\*\*\* \([0-9a-f]{12}\)|\[redacted: /.test(JSON.stringify(value ?? null));

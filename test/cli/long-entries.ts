// An audit log with entries of many lengths, for the tests of the syslog export.
import { hashRecord } from "../../src/audit/chain.ts";
import { plainEvent } from "../../src/dispatch/audit-events.ts";

/** The lengths step across the limit of a message, with characters of one to four bytes and those that JSON escapes. */
export function logWithLongEntries(): readonly string[] {
  const lengths = [...Array.from({ length: 200 }, (_, index) => index), 1_000, 20_000];
  const lines: string[] = [];
  let head = { size: 0, hash: "" };
  for (const length of lengths) {
    const how = `${"x".repeat(length % 7)}${'a "\\ü€😀'.repeat(length)}`;
    const { record, line } = hashRecord(plainEvent("post.altered", { actor: null, details: { how } }), head, 1e12);
    lines.push(line);
    head = { size: head.size + 1, hash: record.hash };
  }
  return lines;
}

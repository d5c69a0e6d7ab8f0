// Turns the `countersign accept` command of a message into the line that does the same in a file.
import assert from "node:assert/strict";

export function acceptFileLine(message: string): string {
  const value = /countersign accept (?:log|restore|policy) ([0-9a-f]+)/.exec(message)?.[1];
  assert.ok(value, message);
  return `accept ${value}`;
}

// Reads the shell commands under a heading of the docs, so that a test can run them as they stand.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

/** Those before the next heading of any level. A line that ends in `\` or `|` goes on in the next. */
export function commandsUnder(page: string, heading: string): readonly string[] {
  const section = readFileSync(page, "utf8")
    .split(/^#{2,} /m)
    .find((text) => text.startsWith(`${heading}\n`));
  const commands = [...(section ?? "").matchAll(/^```sh\n(.*?)\n```$/gms)].flatMap(([, block = ""]) =>
    block.split(/(?<![\\|])\n/),
  );
  assert.ok(commands.length > 0, `${page} has no commands under “${heading}”`);
  return commands;
}

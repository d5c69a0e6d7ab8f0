// Reads the code blocks under a heading of the docs, so that a test can run them as they stand.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

/** The text before the next heading of any level. */
export function textUnder(page: string, heading: string): string {
  const section = readFileSync(page, "utf8")
    .split(/^#{2,} /m)
    .find((text) => text.startsWith(`${heading}\n`));
  return section ?? assert.fail(`${page} has no heading “${heading}”`);
}

export function codeBlocks(markdown: string): readonly { language: string; code: string }[] {
  return [...markdown.matchAll(/^```(\w*)\n(.*?)\n```$/gms)].map(([, language = "", code = ""]) => ({
    language,
    code,
  }));
}

/** A line that ends in `\` or `|` goes on in the next. */
export const splitCommands = (code: string): readonly string[] => code.split(/(?<![\\|])\n/);

export function commandsUnder(page: string, heading: string): readonly string[] {
  const blocks = codeBlocks(textUnder(page, heading)).filter(({ language }) => language === "sh");
  assert.ok(blocks.length > 0, `${page} has no commands under “${heading}”`);
  return blocks.flatMap(({ code }) => splitCommands(code));
}

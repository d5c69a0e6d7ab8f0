// Translates the YAML parser's error messages into plain language.

type Words = readonly [says: string, hint?: string];

const plain: readonly (readonly [RegExp, Words])[] = [
  [/^Unexpected scalar at node end/, ["text follows a closing quote or bracket", "Put quotes around all of it."]],
  [/^Unexpected block-seq-ind/, ["a list begins in the line of its key", "Put its first - into the next line."]],
  [/^Missing , (or : )?between/, ["a comma is missing before it", "Put a comma between the two entries."]],
  [/^(All mapping|All sequence|Nested mappings|A block sequence)/, ["it belongs to none of the lines above it"]],
  [/^Implicit/, ["it is no key with a colon, and no part of the text above it"]],
  [/^Sequence item without/, ["it stands among the items of a list without a -"]],
  [/^Block collections are not allowed/, ["a key or a list stands within brackets that are still open"]],
];

/** Falls back to the parser's own message. */
export function formatParserError(message: string): Words {
  const found = plain.find(([begins]) => begins.test(message));
  if (found !== undefined) return found[1];
  return [(message.split("\n")[0] ?? "").replace(/ at line \d+, column \d+:?$/, "").replace(/[.:]$/, "")];
}

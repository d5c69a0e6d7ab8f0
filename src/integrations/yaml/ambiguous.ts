// Refuses YAML that kubectl and the parser would silently read differently, and says what to write instead.
import { isPair, isScalar, type Scalar, type YAMLMap, type YAMLSeq } from "yaml";
import { type SourceLocation, unreadable } from "./errors.ts";
import { scalarSource } from "./scalar.ts";

/** Within brackets, kubectl reads `[?a]` as a map with the key `a`, and `{a:}` as one with the key `a:`. */
export function refuseInBrackets(node: YAMLMap | YAMLSeq, text: string, location: SourceLocation): void {
  if (node.flow !== true) return;
  for (const item of node.items) {
    const first = isPair(item) ? item.key : item;
    if (!isScalar(first) || first.type !== "PLAIN") continue;
    const source = scalarSource(first);
    if (source.startsWith("?"))
      throw unreadable(location, "within brackets, a question mark begins a key", `Quote it: "${source}".`);
    if (isPair(item) && /^:[,\]}]/.test(text.slice(first.range?.[1]).slice(0, 2)))
      throw unreadable(
        location,
        `within brackets, “${source}:” is a text with a colon`,
        `Put a space after it: ${source}: `,
      );
  }
}

const escapedEnd = /(?<!\\)(?:\\\\)*\\\n[ \t]*\n/;

/** kubectl keeps the empty lines after a backslash that ends a line. */
export function refuseEscapedEnd(node: Scalar, text: string, location: SourceLocation): void {
  if (node.type !== "QUOTE_DOUBLE" || !node.range) return;
  if (escapedEnd.test(text.slice(node.range[0], node.range[1])))
    throw unreadable(location, "an empty line follows a \\ that ends its line", "Write \\n for each line break.");
}

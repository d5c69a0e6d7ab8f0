// Writes new YAML in the layout of the file that gets it.
import type { Json } from "../../../core/json/json.ts";
import type { Splice } from "../../../core/records/git.ts";
import { isScalar } from "../../../kubernetes/edits.ts";
import type { Assignment, Path } from "../../../kubernetes/locate/assignments.ts";
import { scalarText } from "./scalar-text.ts";

export interface Layout {
  readonly text: string;
  readonly lineEnd: string;
  /** The indentation of a map, and of a list, below its key. */
  readonly mapIndent: string;
  readonly listIndent: string;
  /** Whether a text of several lines keeps its value as a block here. Otherwise it is quoted. */
  readonly takesBlock: (value: string) => boolean;
}

export function detectLayout(text: string): Layout {
  const indentOf = (below: string) => new RegExp(`^( *)[\\w"'.-]+:\\r?\\n\\1${below}`, "m").exec(text)?.[2];
  return {
    text,
    lineEnd: text.includes("\r\n") ? "\r\n" : "\n",
    mapIndent: indentOf("( +)\\w") ?? "  ",
    listIndent: indentOf("( *)- ") ?? "  ",
    takesBlock: (value) =>
      /^\S.*\n/.test(value) && !/(?!\n)[\p{C}\u2028\u2029]|^ +$/mu.test(value) && !value.endsWith("\n\n"),
  };
}

export const withoutBlocks = (layout: Layout): Layout => ({ ...layout, takesBlock: () => false });

/** The layout for lines after the line of `offset`. A block scalar would swallow a deeper comment, and needs a final newline. */
export function layoutAfter(offset: number, column: number, layout: Layout): Layout {
  const rest = layout.text.slice(lineEnd(layout.text, offset));
  if ((/^[\r\n]*( *)/.exec(rest)?.[1]?.length ?? 0) > column) return withoutBlocks(layout);
  return { ...layout, takesBlock: (value) => layout.takesBlock(value) && (rest !== "" || !value.endsWith("\n")) };
}

const indented = (lines: readonly string[], indent: string): readonly string[] =>
  lines.map((line) => line && indent + line);

export function insertLinesAfter(offset: number, lines: readonly string[], column: number, layout: Layout): Splice {
  const text = ["", ...indented(lines, " ".repeat(column))].join(layout.lineEnd);
  return { offset: lineEnd(layout.text, offset), length: 0, text };
}

export const blockLines = (all: readonly Assignment[], layout: Layout): readonly string[] =>
  groupByFirstStep(leafAssignments(all)).flatMap(([step, below]) => {
    const [first, ...lines] = valueLines(below, typeof step === "number", layout);
    return [`${typeof step === "number" ? "-" : `${scalarText(step, "plain")}:`}${first}`, ...lines];
  });

/** What follows a key's colon or an item's dash: the rest of that line, and the lines below it. */
export function valueLines(assignments: readonly Assignment[], isItem: boolean, layout: Layout): readonly string[] {
  const all = leafAssignments(assignments);
  const value = all.find(({ path }) => path.length === 0)?.value;
  if (typeof value === "string" && layout.takesBlock(value)) {
    const lines = value.replace(/\n$/, "").split("\n");
    return [value.endsWith("\n") ? " |" : " |-", ...indented(lines, layout.mapIndent)];
  }
  if (value !== undefined) return [` ${formatValue(value, "plain")}`];
  const lines = blockLines(all, layout);
  if (isItem) return [` ${lines[0]}`, ...indented(lines.slice(1), "  ")];
  return ["", ...indented(lines, typeof all[0]?.path[0] === "number" ? layout.listIndent : layout.mapIndent)];
}

/** Formats it as JSON, which is valid in a JSON file and in YAML's flow style. */
export function flowText(assignments: readonly Assignment[]): string {
  const all = leafAssignments(assignments);
  const value = all.find(({ path }) => path.length === 0)?.value;
  if (value !== undefined) return formatValue(value, "double");
  const parts = groupByFirstStep(all).map(([step, below]) =>
    typeof step === "number" ? flowText(below) : `${scalarText(step, "double")}: ${flowText(below)}`,
  );
  return typeof all[0]?.path[0] === "number" ? `[${parts.join(", ")}]` : `{${parts.join(", ")}}`;
}

const formatValue = (value: Json, style: "plain" | "double"): string =>
  (isScalar(value) ? scalarText(value, style) : null) ?? JSON.stringify(value);

/** The keys of a map or the indexes of a list, each with its value. */
export const jsonMembers = (value: Json | undefined): readonly (readonly [Path[number], Json])[] =>
  typeof value !== "object" || value === null
    ? []
    : Array.isArray(value)
      ? [...value.entries()]
      : Object.entries(value);

/** One assignment for each scalar and each empty map or list. Removals are left out. */
const leafAssignments = (all: readonly Assignment[]): readonly Assignment[] =>
  all.flatMap(({ path, value }) => {
    const members = jsonMembers(value).map(([step, item]) => ({ path: [...path, step], value: item }));
    return members.length > 0 ? leafAssignments(members) : value === undefined ? [] : [{ path, value }];
  });

export function groupByFirstStep(
  all: readonly Assignment[],
): readonly (readonly [Path[number], readonly Assignment[]])[] {
  return [...Map.groupBy(all, ({ path }) => path[0] ?? "")].map(([step, group]) => [
    step,
    group.map(({ path, value }) => ({ path: path.slice(1), value })),
  ]);
}

/** The first line starts after the byte order mark, if the text has one. */
export const lineStart = (text: string, offset: number): number =>
  (offset === 0 ? 0 : text.lastIndexOf("\n", offset - 1) + 1) || (text.startsWith("\uFEFF") && offset > 0 ? 1 : 0);

export const columnAt = (text: string, offset: number): number => offset - lineStart(text, offset);

/** Where the line ends, before its CR or LF. */
export function lineEnd(text: string, offset: number): number {
  const feed = text.indexOf("\n", offset);
  if (feed === -1) return text.length;
  return text[feed - 1] === "\r" ? feed - 1 : feed;
}

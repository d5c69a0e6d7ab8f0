// Turns assignments to a YAML document into splices of its text. All other characters stay as they are.
import type { YamlList, YamlMap, YamlNode, YamlScalar } from "../../../core/ports/yaml-outline.ts";
import type { Splice } from "../../../core/records/git.ts";
import { childOf, type Path } from "./leaves.ts";
import { scalarText, type Value } from "./scalar-text.ts";

export interface Assignment {
  /** Missing maps are created. An index after the end of a list adds an item. */
  readonly path: Path;
  /** null removes the key's line, or else empties its value. */
  readonly value: Value | null;
}

interface Layout {
  readonly text: string;
  readonly lineEnd: string;
  /** The indentation of a map, and of a list, below its key. */
  readonly mapIndent: string;
  readonly listIndent: string;
}

/** `root` is undefined for a file without a document. null if a path leads through an alias or a scalar. */
export function splicesFor(
  text: string,
  root: YamlNode | undefined,
  all: readonly Assignment[],
): readonly Splice[] | null {
  const indentOf = (below: string) => new RegExp(`^( *)[\\w"'.-]+:\\r?\\n\\1${below}`, "m").exec(text)?.[2];
  const layout: Layout = {
    text,
    lineEnd: text.includes("\r\n") ? "\r\n" : "\n",
    mapIndent: indentOf("( +)\\w") ?? "  ",
    listIndent: indentOf("( *)- ") ?? "  ",
  };
  if (root !== undefined) return edit(root, all, layout)?.toSorted((a, b) => a.offset - b.offset) ?? null;
  const lines = [...(/[^\n\uFEFF]$/.test(text) ? [""] : []), ...blockLines(all, layout), ""];
  return [{ offset: text.length, length: 0, text: lines.join(layout.lineEnd) }];
}

function edit(node: YamlNode, all: readonly Assignment[], layout: Layout): readonly Splice[] | null {
  if (node.kind === "scalar") return replace(node, all, layout);
  if (all.some(({ path }) => typeof path[0] !== (node.kind === "map" ? "string" : "number"))) return null;
  const missing = all.filter(({ path, value }) => value !== null && childOf(node, path[0] ?? "") === undefined);
  const parts = byFirstStep(all).map(([step, below]) => {
    const child = childOf(node, step);
    if (child === undefined) return [];
    const isRemoved = below.every(({ path, value }) => value === null && path.length === 0);
    return (isRemoved ? removeLine(node, child, layout) : null) ?? edit(child, below, layout);
  });
  if (parts.includes(null)) return null;
  return [...parts.flatMap((part) => part ?? []), ...(missing.length === 0 ? [] : [append(node, missing, layout)])];
}

function replace(node: YamlScalar, all: readonly Assignment[], layout: Layout): readonly Splice[] | null {
  const { start, end, style } = node;
  const direct = all.find(({ path }) => path.length === 0);
  if (direct === undefined && style === "empty") {
    const column = /^[ -]*/.exec(layout.text.slice(lineStart(layout.text, start), start))?.[0].length ?? 0;
    return [linesAfter(end, nestedLines(all, layout), column, layout)];
  }
  const nested = node.value === null && style === "plain" ? flowText(all) : null;
  const text = direct === undefined ? nested : scalarText(direct.value ?? "", style);
  return text === null ? null : [{ offset: start, length: end - start, text: style === "empty" ? ` ${text}` : text }];
}

function removeLine(parent: YamlMap | YamlList, child: YamlNode, { text }: Layout): readonly Splice[] | null {
  const start = lineStart(text, child.start);
  if (parent.isFlow || !/^ *\w+: +$/.test(text.slice(start, child.start)) || start === 0) return null;
  const offset = lineEnd(text, start - (text[start - 2] === "\r" ? 2 : 1));
  return [{ offset, length: lineEnd(text, child.end) - offset, text: "" }];
}

function append(node: YamlMap | YamlList, all: readonly Assignment[], layout: Layout): Splice {
  const { text } = layout;
  const last = node.kind === "map" ? node.entries.at(-1)?.value : node.items.at(-1);
  const first = node.kind === "map" ? node.entries[0]?.keyStart : node.items[0]?.start;
  const before = (offset: number) => text.slice(lineStart(text, offset), offset).replace("\uFEFF", "");
  if (!node.isFlow) return linesAfter(node.end, blockLines(all, layout), before(node.start).length, layout);
  const inside = flowText(all).slice(1, -1);
  if (last === undefined || first === undefined) return { offset: node.start + 1, length: 0, text: inside };
  const gap = before(first).trim() === "" ? layout.lineEnd + before(first) : " ";
  return { offset: last.end, length: 0, text: `,${gap}${inside}` };
}

function linesAfter(offset: number, lines: readonly string[], column: number, layout: Layout): Splice {
  const text = lines.map((line) => layout.lineEnd + " ".repeat(column) + line).join("");
  return { offset: lineEnd(layout.text, offset), length: 0, text };
}

function blockLines(all: readonly Assignment[], layout: Layout): readonly string[] {
  return byFirstStep(all.filter(({ value }) => value !== null)).flatMap(([step, below]) => {
    const head = typeof step === "number" ? "-" : `${scalarText(step, "plain")}:`;
    const direct = below.find(({ path }) => path.length === 0);
    if (direct !== undefined) return [`${head} ${scalarText(direct.value ?? "", "plain")}`];
    if (typeof step === "string") return [head, ...nestedLines(below, layout)];
    return blockLines(below, layout).map((line, index) => (index === 0 ? `- ${line}` : `  ${line}`));
  });
}

function nestedLines(all: readonly Assignment[], layout: Layout): readonly string[] {
  const indent = typeof all[0]?.path[0] === "number" ? layout.listIndent : layout.mapIndent;
  return blockLines(all, layout).map((line) => indent + line);
}

/** As JSON, which is right in a JSON file and in YAML's flow style. */
function flowText(all: readonly Assignment[]): string {
  const direct = all.find(({ path }) => path.length === 0);
  if (direct !== undefined) return scalarText(direct.value ?? "", "double") ?? "";
  const parts = byFirstStep(all.filter(({ value }) => value !== null)).map(([step, below]) =>
    typeof step === "number" ? flowText(below) : `${JSON.stringify(step)}: ${flowText(below)}`,
  );
  return typeof all[0]?.path[0] === "number" ? `[${parts.join(", ")}]` : `{${parts.join(", ")}}`;
}

function byFirstStep(all: readonly Assignment[]): readonly (readonly [Path[number], readonly Assignment[]])[] {
  return [...Map.groupBy(all, ({ path }) => path[0] ?? "")].map(([step, group]) => [
    step,
    group.map(({ path, value }) => ({ path: path.slice(1), value })),
  ]);
}

export const lineStart = (text: string, offset: number): number =>
  offset === 0 ? 0 : text.lastIndexOf("\n", offset - 1) + 1;

/** Where the line ends, before its CR or LF. */
export function lineEnd(text: string, offset: number): number {
  const feed = text.indexOf("\n", offset);
  if (feed === -1) return text.length;
  return text[feed - 1] === "\r" ? feed - 1 : feed;
}

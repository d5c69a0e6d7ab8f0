// Turns assignments to a YAML document into splices of its text. All other characters stay as they are.
import { isDeepStrictEqual } from "node:util";
import { isJsonObject, type Json } from "../../../core/json/json.ts";
import type { YamlList, YamlMap, YamlNode, YamlScalar } from "../../../core/ports/yaml-outline.ts";
import type { Splice } from "../../../core/records/git.ts";
import { isScalar } from "../../../kubernetes/edits.ts";
import { type Assignment, withPrefix } from "../../../kubernetes/locate/assignments.ts";
import {
  blockLines,
  columnAt,
  detectLayout,
  flowText,
  groupByFirstStep,
  insertLinesAfter,
  jsonMembers,
  type Layout,
  layoutAfter,
  lineEnd,
  lineStart,
  valueLines,
  withoutBlocks,
} from "./new-text.ts";
import { childOf, nodeAt, toJson } from "./nodes.ts";
import {
  beginsLine,
  type Member,
  membersOf,
  removeFromBlock,
  removeFromFlow,
  removeLines,
  withoutLeadingBlank,
} from "./remove.ts";
import { scalarText } from "./scalar-text.ts";

type Collection = YamlMap | YamlList;
type Splices = readonly Splice[] | null;

/** `root` is undefined for a file without a document. Returns null if a path leads through an alias or a scalar. */
export function splicesFor(text: string, root: YamlNode | undefined, assignments: readonly Assignment[]): Splices {
  const layout = detectLayout(text);
  if (root === undefined) {
    const lines = [...(/[^\n\uFEFF]$/.test(text) ? [""] : []), ...blockLines(assignments, layout), ""];
    return [{ offset: text.length, length: 0, text: lines.join(layout.lineEnd) }];
  }
  const parts = assignments.flatMap(({ path, value }) =>
    withPrefix(path, differingParts(nodeAt(root, ...path), value)),
  );
  if (root.kind === "scalar") return editRootScalar(root, parts, layout);
  const splices = editCollection(root, parts, layout);
  return (
    splices &&
    withoutLeadingBlank(
      text,
      splices.toSorted((a, b) => a.offset - b.offset),
    )
  );
}

/** A file that a chart reads may hold nothing but a tag. The chart takes its text, so it gets no quotes. */
function editRootScalar(root: YamlScalar, assignments: readonly Assignment[], layout: Layout): Splices {
  const value = assignments.length === 1 && assignments[0]?.path.length === 0 ? assignments[0].value : undefined;
  if (isScalar(value) && root.style === "plain") return [replace(root, String(value))];
  const splices = fillNull(root, assignments, layout);
  return splices && withoutLeadingBlank(layout.text, splices);
}

/** An existing map or list is changed member by member, so that the other members keep their comments and quotes. */
function differingParts(node: YamlNode | undefined, value: Json | undefined): readonly Assignment[] {
  const members = jsonMembers(value);
  if (
    node === undefined ||
    node.kind === "scalar" ||
    members.length === 0 ||
    isJsonObject(value) !== (node.kind === "map")
  )
    return [{ path: [], value }];
  const old = jsonMembers(toJson(node));
  const next = members.map(([, item]) => item);
  const surplus = old.filter(([, item]) => !(isDeepStrictEqual(item, next[0]) && next.shift() !== undefined));
  if (node.kind === "list" && next.length === 0) return surplus.map(([step]) => ({ path: [step], value: undefined }));
  const [before, after] = [new Map(old), new Map(members)];
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((step) => !isDeepStrictEqual(before.get(step), after.get(step)))
    .flatMap((step) => withPrefix([step], differingParts(childOf(node, step), after.get(step))));
}

function editCollection(node: Collection, assignments: readonly Assignment[], outerLayout: Layout): Splices {
  if (assignments.some(({ path }) => typeof path[0] !== (node.kind === "map" ? "string" : "number"))) return null;
  const layout = node.block === undefined ? outerLayout : withoutBlocks(outerLayout);
  const members = membersOf(node, layout.text);
  const missing = assignments.filter(
    ({ path, value }) => value !== undefined && childOf(node, path[0] ?? "") === undefined,
  );
  const removedMembers = new Set<Member>();
  const parts = groupByFirstStep(assignments).map(([step, inside]): Splices => {
    const member = members.find((entry) => entry.node === childOf(node, step));
    if (member === undefined) return [];
    if (!isRemoved(member.node, inside, node)) return editMember(node, member, inside, layout);
    const { node: child, start } = member;
    const isEmptied = child.kind !== "scalar" && !child.isFlow && inside.every(({ path }) => path.length > 0);
    if (!isEmptied || child.block !== undefined || node.kind === "list" || !beginsLine(layout.text, start)) {
      removedMembers.add(member);
      return [];
    }
    // The comments between its members stay.
    const rest = editCollection(child, inside, layout);
    return rest && [removeLines(layout.text, start, start), ...rest];
  });
  if (parts.includes(null)) return null;
  if (node.isFlow && removedMembers.size === members.length && removedMembers.size > 0 && missing.length > 0)
    return [{ offset: node.start, length: node.end - node.start, text: flowText(missing) }];
  const removed = members.filter((member) => removedMembers.has(member));
  return [
    ...parts.flatMap((part) => part ?? []),
    ...(node.isFlow ? removeFromFlow : removeFromBlock)(layout.text, members, removed),
    ...(missing.length === 0 ? [] : [append(node, members, missing, layout)]),
  ];
}

/** A block that is left empty is removed too. A flow `key: {}` or `key: []` stays: it was most likely there from the start. */
function isRemoved(node: YamlNode, assignments: readonly Assignment[], parent: Collection): boolean {
  if (assignments.some(({ value }) => value !== undefined)) return false;
  if (assignments.some(({ path }) => path.length === 0)) return true;
  if (node.kind === "scalar" || (node.isFlow && !parent.isFlow)) return false;
  const removed = groupByFirstStep(assignments).filter(([step, inside]) => {
    const child = childOf(node, step);
    return child !== undefined && isRemoved(child, inside, node);
  });
  return removed.length > 0 && removed.length === (node.kind === "map" ? node.entries : node.items).length;
}

function editMember(parent: Collection, member: Member, assignments: readonly Assignment[], layout: Layout): Splices {
  const { node } = member;
  const value = assignments.find(({ path }) => path.length === 0)?.value;
  if (value === undefined && node.kind !== "scalar") return editCollection(node, assignments, layout);
  if (value === undefined && node.kind === "scalar") return fillNull(node, assignments, layout, parent.isFlow);
  const isBlockScalar = typeof value === "string" && !parent.isFlow && layout.takesBlock(value);
  const styledText = node.kind === "scalar" && isScalar(value) && !isBlockScalar ? scalarText(value, node.style) : null;
  const isInFlow = parent.isFlow || (node.kind !== "scalar" && node.isFlow && node.block === undefined);
  const text = styledText ?? (isInFlow ? flowText(assignments) : null);
  return [text === null ? rewrite(parent, member, assignments, layout) : replace(node, text)];
}

const replace = (node: YamlNode, text: string): Splice => ({
  offset: node.start,
  length: node.end - node.start,
  text: node.kind === "scalar" && node.style === "empty" ? ` ${text}` : text,
});

/** Writes a map or a list where the value is null. */
function fillNull(node: YamlScalar, assignments: readonly Assignment[], layout: Layout, isInFlow = false): Splices {
  if (node.value !== null || assignments.every(({ value }) => value === undefined)) return null;
  if (node.style === "plain" || (node.style === "empty" && isInFlow)) return [replace(node, flowText(assignments))];
  if (node.style !== "empty") return null;
  const column = /^[ -]*/.exec(layout.text.slice(lineStart(layout.text, node.start), node.start))?.[0].length ?? 0;
  const lines = valueLines(assignments, false, layoutAfter(node.end, column, layout)).slice(1);
  return [insertLinesAfter(node.end, lines, column, layout)];
}

/** Replaces all that follows the key or the dash, except the lines at both ends that stay the same. */
function rewrite(
  parent: Collection,
  { start, end }: Member,
  assignments: readonly Assignment[],
  layout: Layout,
): Splice {
  const { text } = layout;
  const head =
    parent.kind === "list" ? "-" : /^(?:"(?:[^"\\]|\\.)*"|'[^']*')?.*?:(?=\s|$)/.exec(text.slice(start, end))?.[0];
  const [from, to, column] = [start + (head ?? "").length, lineEnd(text, end), columnAt(text, start)];
  const [first = "", ...lines] = valueLines(assignments, parent.kind === "list", layoutAfter(end, column, layout));
  const written = first + text.slice(end, to) + insertLinesAfter(end, lines, column, layout).text;
  const [oldLines = [], newLines = []] = [text.slice(from, to), written].map((version) =>
    version.split(/(?=\r\n|(?<!\r)\n)/),
  );
  let offset = from;
  while (oldLines.length > 0 && oldLines[0] === newLines[0]) {
    offset += oldLines.shift()?.length ?? 0;
    newLines.shift();
  }
  while (oldLines.length > 0 && oldLines.at(-1) === newLines.at(-1))
    for (const side of [oldLines, newLines]) side.pop();
  return { offset, length: oldLines.join("").length, text: newLines.join("") };
}

function append(
  node: Collection,
  members: readonly Member[],
  assignments: readonly Assignment[],
  layout: Layout,
): Splice {
  const { text } = layout;
  const [first, last] = [members[0], members.at(-1)];
  if (!node.isFlow) {
    const column = columnAt(text, node.start);
    return insertLinesAfter(node.end, blockLines(assignments, layoutAfter(node.end, column, layout)), column, layout);
  }
  const inside = flowText(assignments).slice(1, -1);
  if (last === undefined || first === undefined) return { offset: node.start + 1, length: 0, text: inside };
  const gap = beginsLine(text, first.start)
    ? layout.lineEnd + text.slice(lineStart(text, first.start), first.start)
    : " ";
  return { offset: last.end, length: 0, text: `,${gap}${inside}` };
}

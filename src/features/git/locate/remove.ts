// Removes keys and items from the text of a map or a list. The comments between them stay.
import type { YamlList, YamlMap, YamlNode } from "../../../core/ports/yaml-outline.ts";
import type { Splice } from "../../../core/records/git.ts";
import { columnAt, lineEnd, lineStart } from "./new-text.ts";

/** A key with its value, or an item with its dash. */
export interface Member {
  readonly node: YamlNode;
  readonly start: number;
  readonly end: number;
}

export function membersOf(parent: YamlMap | YamlList, text: string): readonly Member[] {
  const member = (node: YamlNode, start: number): Member => {
    const end = node.kind === "scalar" ? node.end : (node.block?.end ?? node.end);
    return { node, start, end };
  };
  if (parent.kind === "map") return parent.entries.map(({ value, keyStart }) => member(value, keyStart));
  const column = columnAt(text, parent.start);
  const dashBefore = (offset: number): number => {
    const start = lineStart(text, offset);
    const hasDash = /^[ -]*-$/.test(text.slice(start, start + column + 1));
    return hasDash || start <= parent.start ? start + column : dashBefore(start - 1);
  };
  return parent.items.map((item) => member(item, parent.isFlow ? item.start : dashBefore(item.start)));
}

const deletion = (offset: number, end: number): Splice => ({ offset, length: end - offset, text: "" });

export const beginsLine = (text: string, offset: number): boolean =>
  text.slice(lineStart(text, offset), offset).trim() === "";

/** Also removes the line end before the lines, so that adding a line and removing it cancel out. */
export function removeLines(text: string, start: number, end: number): Splice {
  const first = lineStart(text, start);
  return deletion(text[first - 1] === "\n" ? lineEnd(text, first - 1) : first, lineEnd(text, end));
}

export function removeFromBlock(
  text: string,
  members: readonly Member[],
  removed: readonly Member[],
): readonly Splice[] {
  const [first] = members;
  const removeMemberLines = (selected: readonly Member[]) =>
    selected.map(({ start, end }) => removeLines(text, start, end));
  if (first === undefined || !removed.includes(first) || beginsLine(text, first.start))
    return removeMemberLines(removed);
  // The first member shares its line with a dash, so the next member moves up, unless a comment is between them.
  const next = members.findIndex((member) => !removed.includes(member));
  const [kept, before] = [members[next], members.slice(0, next)];
  const isCommented = before.some(({ end }, index) =>
    text.slice(lineEnd(text, end), members[index + 1]?.start).includes("#"),
  );
  if (kept === undefined || isCommented)
    return [deletion(first.start, lineEnd(text, first.end)), ...removeMemberLines(removed.slice(1))];
  return [deletion(first.start, kept.start), ...removeMemberLines(removed.slice(next))];
}

/** Each member is removed with one comma: the one before it, or the one after it if nothing stays before it. */
export function removeFromFlow(
  text: string,
  members: readonly Member[],
  removed: readonly Member[],
): readonly Splice[] {
  return removed.flatMap((member) => {
    const index = members.indexOf(member);
    const isLeading = members.slice(0, index).every((other) => removed.includes(other));
    const [from, to] = isLeading
      ? [member.end, members[index + 1]?.start]
      : [members[index - 1]?.end ?? member.start, member.start];
    if (to !== undefined && !text.slice(from, to).includes("#"))
      return [deletion(Math.min(from, member.start), Math.max(to, member.end))];
    const comma = /^(?:\s|#.*\n)*,/.exec(text.slice(from, to))?.[0].length;
    return [
      deletion(member.start, member.end),
      ...(comma === undefined ? [] : [deletion(from + comma - 1, from + comma)]),
    ];
  });
}

/** The first lines of a file have no line end before them, so the line end after them is removed instead. */
export function withoutLeadingBlank(text: string, splices: readonly Splice[]): readonly Splice[] {
  const start = lineStart(text, 1);
  let end = start;
  const leading = splices.filter((splice) => {
    if (splice.offset !== end || splice.text !== "") return false;
    end += splice.length;
    return true;
  });
  const [next, ...rest] = splices.slice(leading.length);
  const newlineLength = /^\r?\n/.exec(text.slice(end, end + 2))?.[0].length;
  if (leading.length === 0 || newlineLength === undefined) return splices;
  if (next?.offset === end)
    return [{ ...deletion(start, end + next.length), text: next.text.slice(newlineLength) }, ...rest];
  return [deletion(start, end + newlineLength), ...splices.slice(leading.length)];
}

// Renders what an answer could not read.

import type { Gaps } from "../../core/gaps.ts";
import { foldParts } from "../../core/messages/folded.ts";
import type { Part, Piece } from "../../core/messages/message.ts";

const maxShown = 5;

/**
 * For an answer whose heading says that it is incomplete. The namespaces that a person may not read are the same in
 * every answer, so they are folded away. A cluster that did not answer is not.
 */
export function gapParts({ gaps, usualGaps = [] }: Gaps, max = gaps.length): readonly Piece[] {
  const line = (gap: string): Piece => ({ kind: "small", text: [`Not read: ${gap}`] });
  const { usual = [], others = [] } = Object.groupBy(gaps.slice(0, max), (gap) =>
    usualGaps.includes(gap) ? "usual" : "others",
  );
  return [...others.map(line), ...foldParts("Only the namespaces that you may read", usual.map(line))];
}

export function incompleteWarningParts(gaps: readonly string[]): readonly Part[] {
  if (gaps.length === 0) return [];
  const more = gaps.length > maxShown ? `\nand ${gaps.length - maxShown} more` : "";
  return [{ kind: "text", icon: "warn", text: [`This is incomplete.\n${gaps.slice(0, maxShown).join("\n")}${more}`] }];
}

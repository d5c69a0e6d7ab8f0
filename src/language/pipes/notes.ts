// Words what a pipe found: its count, and what would have matched.

import { code, type Message, type Part, type Span } from "../../core/messages/message.ts";
import { isRefusal } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { type Selection, selectRows } from "./select.ts";
import type { Stage } from "./stages.ts";

export interface Filtered extends Pick<Message, "parts" | "attachments"> {
  readonly title: string;
  /** Nothing passed the pipe. */
  readonly isEmpty: boolean;
}

export const warning = (...text: readonly Span[]): Part => ({ kind: "text", icon: "warn", text });
export const small = (...text: readonly Span[]): Part => ({ kind: "small", text });

export function formatCount(
  { kept, matched }: Selection,
  stages: readonly Stage[],
  { total, unit }: { readonly total: number; readonly unit: "row" | "line" },
): string {
  const all = counted(total, unit);
  if (matched === null) return kept.length === total ? all : `${kept.length} of ${all}`;
  const count = stages.at(-1)?.kind === "count" ? kept.length : matched;
  const shown = kept.length === count ? "" : `, ${kept.length} shown`;
  return `${count} of ${all} ${count === 1 || total === 1 ? "matches" : "match"}${shown}`;
}

/** A runbook's `grep "<pod-name>"` is searched as it stands. kubectl prints the other three itself. */
export function placeholderNote(stages: readonly Stage[]): readonly Part[] {
  const patterns = stages.flatMap((stage) => (stage.kind === "grep" && !stage.options.has("v") ? stage.patterns : []));
  const [found] = /<(?!(?:none|unknown|pending)>)[a-z][\w ./-]{0,60}>/i.exec(patterns.join("\n")) ?? [];
  if (found === undefined) return [];
  return [small(code(found), " was searched as it stands. If it is a placeholder, fill in its value.")];
}

/** A phone capitalises words, and `a|b` needs -E. */
export async function nearMisses(texts: readonly string[], stages: readonly Stage[]): Promise<readonly Part[]> {
  for (const option of ["i", "E"]) {
    const selected = await selectRows(
      texts,
      stages.map((stage) =>
        stage.kind === "grep" ? { ...stage, options: new Set([...stage.options, option]) } : stage,
      ),
    );
    if (!isRefusal(selected) && selected.matched)
      return [small(`${selected.matched} would match with `, code(`grep -${option}`))];
  }
  return [];
}

// Applies a pipe to the text that kubectl would have printed, line by line as a shell does.

import type { RunJq } from "../../core/json/run-jq.ts";
import type { Message } from "../../core/messages/message.ts";
import { printedAnswer } from "../../core/messages/printed.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { type Filtered, formatCount, nearMisses, small, warning } from "./notes.ts";
import { keepRows } from "./rows.ts";
import { findMatches, type Selection, selectRows } from "./select.ts";
import { type Grep, rewritesLines, type Stage } from "./stages.ts";

/** Sorting can't be done in slices. */
const maxSortedLines = 50_000;

export async function filterPrinted(
  whole: Message,
  printed: string,
  { stages, runJq }: { readonly stages: readonly Stage[]; readonly runJq: RunJq },
): Promise<Filtered | Refusal> {
  const all = printed.replace(/\n$/, "").split("\n");
  const result = await runStages(all, stages, runJq);
  if (isRefusal(result)) return result;
  const { lines, title } = result;
  const text = stages.at(-1)?.kind === "count" ? "" : lines.join("\n");
  const { parts, attachments } = await printedAnswer(title, text, "filtered.txt");
  const isEmpty = lines.length === 0;
  const hints = isEmpty && !stages.some(rewritesLines) ? await nearMisses(all, stages) : [];
  const hidden = text.includes("***") ? [small("*** stands for a hidden value.")] : [];
  return {
    title,
    isEmpty,
    attachments,
    parts: [...hints, ...warnOfBrokenJson(printed, stages), ...parts, ...hidden, ...keepRows(whole.parts, () => false)],
  };
}

/** The mark for a hidden number has no quotes, and `fromjson?` would skip its line without a word. */
function warnOfBrokenJson(printed: string, stages: readonly Stage[]): Filtered["parts"] {
  const hasJq = stages.some((stage) => stage.kind === "reshape" && stage.program === "jq");
  return hasJq && /": ?\[redacted: /.test(printed)
    ? [
        warning(
          "Hiding a secret made some lines invalid JSON, so jq may have skipped them. To see them, grep for “redacted”.",
        ),
      ]
    : [];
}

export async function runStages(
  input: readonly string[],
  stages: readonly Stage[],
  runJq: RunJq,
): Promise<{ readonly lines: readonly string[]; readonly title: string } | Refusal> {
  const next = stages.find(rewritesLines);
  const selecting = next === undefined ? stages : stages.slice(0, stages.indexOf(next));
  const selected = await selectRows(input, selecting);
  if (isRefusal(selected)) return selected;
  const last = selecting.at(-1);
  const lines =
    last?.kind === "grep" ? await printGrep(input, selected, last) : selected.kept.map((at) => input[at] ?? "");
  if (isRefusal(lines)) return lines;
  if (next === undefined) return { lines, title: formatCount(selected, stages, { total: input.length, unit: "line" }) };
  const rewritten = await rewrite(lines, next, runJq);
  return isRefusal(rewritten) ? rewritten : runStages(rewritten, stages.slice(selecting.length + 1), runJq);
}

async function rewrite(lines: readonly string[], stage: Stage, runJq: RunJq): Promise<readonly string[] | Refusal> {
  if (stage.kind === "grep") {
    const selected = await selectRows(lines, [stage]);
    return isRefusal(selected) ? selected : printGrep(lines, selected, stage);
  }
  if (stage.kind !== "reshape") return lines;
  if (stage.program === "sort" && lines.length > maxSortedLines)
    return refuse("too-long", `sort takes up to ${counted(maxSortedLines, "line")}.`, "Put a grep before it.");
  return stage.run(lines, runJq);
}

/** Prints what a grep kept as grep does: with `--` between groups, with line numbers (-n), or only the matches (-o). */
async function printGrep(
  input: readonly string[],
  { kept, hits }: Selection,
  grep: Grep,
): Promise<readonly string[] | Refusal> {
  const texts = kept.map((at) => input[at] ?? "");
  const pieces = grep.options.has("o") ? await findMatches(texts, grep) : texts.map((text) => [text]);
  if (isRefusal(pieces)) return pieces;
  const matching = new Set(hits);
  return kept.flatMap((at, index) => {
    const beginsGroup = grep.before + grep.after > 0 && index > 0 && kept[index - 1] !== at - 1;
    const prefix = grep.options.has("n") ? `${at + 1}${matching.has(at) ? ":" : "-"}` : "";
    const shown = grep.options.has("o") && !matching.has(at) ? [] : (pieces[index] ?? []);
    return [...(beginsGroup ? ["--"] : []), ...shown.map((piece) => `${prefix}${piece}`)];
  });
}

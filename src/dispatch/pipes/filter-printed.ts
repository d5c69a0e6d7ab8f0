// Applies a pipe to the text that kubectl would have printed, line by line as a shell does.

import type { Message } from "../../core/messages/message.ts";
import { printedAnswer } from "../../core/messages/printed.ts";
import type { Printed } from "../../core/messages/printed-text.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { type Filtered, formatCount, nearMisses, small } from "./notes.ts";
import { keepRows } from "./rows.ts";
import { selectRows } from "./select.ts";
import type { Stage } from "./stages.ts";

/** Sorting can't be done in slices. */
const maxSortedLines = 50_000;

export async function filterPrinted(
  whole: Message,
  printed: Printed,
  stages: readonly Stage[],
): Promise<Filtered | Refusal> {
  const all = printed.text.replace(/\n$/, "").split("\n");
  const result = await runStages(all, stages);
  if (isRefusal(result)) return result;
  const { lines, title } = result;
  const text = stages.at(-1)?.kind === "count" ? "" : lines.join("\n");
  const { parts, attachments } = await printedAnswer(title, text, "filtered.txt");
  const isEmpty = lines.length === 0;
  const hints = isEmpty && !stages.some(({ kind }) => kind === "reshape") ? await nearMisses(all, stages) : [];
  const hidden = text.includes("***") ? [small("*** stands for a hidden value.")] : [];
  return { title, isEmpty, attachments, parts: [...hints, ...parts, ...hidden, ...keepRows(whole.parts, () => false)] };
}

async function runStages(
  input: readonly string[],
  stages: readonly Stage[],
): Promise<{ readonly lines: readonly string[]; readonly title: string } | Refusal> {
  const next = stages.find((stage) => stage.kind === "reshape");
  const selecting = next === undefined ? stages : stages.slice(0, stages.indexOf(next));
  const selected = await selectRows(input, selecting);
  if (isRefusal(selected)) return selected;
  const last = selecting.at(-1);
  const hasContext = last?.kind === "grep" && last.before + last.after > 0;
  const lines = selected.kept.flatMap((at, index, all) => {
    const beginsGroup = hasContext && index > 0 && all[index - 1] !== at - 1;
    return beginsGroup ? ["--", input[at] ?? ""] : (input[at] ?? "");
  });
  if (next === undefined) return { lines, title: formatCount(selected, stages, { total: input.length, unit: "line" }) };
  if (next.program === "sort" && lines.length > maxSortedLines)
    return refuse("too-long", `sort takes up to ${counted(maxSortedLines, "line")}.`, "Put a grep before it.");
  const reshaped = await next.run(lines);
  return isRefusal(reshaped) ? reshaped : runStages(reshaped, stages.slice(selecting.length + 1));
}

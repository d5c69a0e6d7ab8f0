// Applies a pipe to an answer, and says how much of it matches and what was not searched.
// An answer has rows, or the text that kubectl would have printed, or both.

import { bold, code, type Message, message, type Part } from "../../core/messages/message.ts";
import { allButtons } from "../../core/messages/pieces.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { filterPrinted } from "./filter-printed.ts";
import { filterRows, type Reader } from "./filter-rows.ts";
import { type Filtered, placeholderNote, small, warning } from "./notes.ts";
import { listRows } from "./rows.ts";
import { type Pipe, rewritesLines, withoutReshaping } from "./stages.ts";

export async function filterAnswer(whole: Message, typed: Pipe, reader: Reader): Promise<Message | Refusal> {
  const { printed } = whole;
  const pipe = printed === undefined ? withoutReshaping(typed) : typed;
  const others =
    (printed ?? whole.logLines) === undefined
      ? ""
      : " Here it also takes jq without files or shell variables, and simple forms of sort, uniq, cut, tr, awk and yq.";
  const leftOut: readonly Part[] =
    pipe.leftOut === ""
      ? []
      : [warning("Left out: ", code(pipe.leftOut), `. A pipe takes grep, head, tail and wc -l.${others}`)];
  if (printed === undefined && pipe.stages.length === 0) return { ...whole, parts: [...leftOut, ...whole.parts] };
  if (printed === undefined && listRows(whole.parts).length === 0)
    return { ...whole, parts: [...whole.parts, small("The answer has no rows for ", code(pipe.text)), ...leftOut] };
  const found = await search(whole, pipe, reader);
  if (isRefusal(found)) return found;
  const parts: readonly Part[] = [
    { kind: "text", text: [bold(found.title), ...(pipe.text === "" ? [] : [" ", code(pipe.text)])] },
    ...(isCut(whole) ? [warning("The listing has more rows, which were not searched. Narrow the command.")] : []),
    ...leftOut,
    ...found.parts,
    ...(found.isEmpty ? [...placeholderNote(pipe.stages), small(formatSearched(whole))] : []),
  ];
  return message(found.title, parts, found.attachments);
}

function formatSearched({ printed }: Message): string {
  const { searched = "the rows of this answer", notSearched = "hidden values, and what the answer does not show" } =
    printed ?? {};
  return `Searched: ${searched}. Not searched: ${notSearched}.`;
}

/** A line of kubectl gets kubectl's text, and the bot's own command its rows. A grep that finds nothing tries the other. */
async function search(whole: Message, { stages, isAfterKubectl }: Pipe, reader: Reader): Promise<Filtered | Refusal> {
  const { printed } = whole;
  const inRows = () => filterRows(whole, stages, reader);
  if (printed === undefined) return inRows();
  const inText = () => filterPrinted(whole, printed.text, { stages, runJq: reader.runJq });
  if (stages.some(rewritesLines) || listRows(whole.parts).length === 0) return inText();
  const first = await (isAfterKubectl ? inText : inRows)();
  const isSearch = stages.every((stage) => stage.kind === "grep" && !stage.options.has("v"));
  if (isRefusal(first) || !first.isEmpty || !isSearch) return first;
  const second = await (isAfterKubectl ? inRows : inText)();
  if (isRefusal(second) || second.isEmpty) return first;
  const [tried, shown] = isAfterKubectl ? ["kubectl's", "the bot's"] : ["the bot's", "kubectl's"];
  return { ...second, parts: [small(`Nothing matches in ${tried} layout. These are from ${shown}.`), ...second.parts] };
}

export const isCut = (answer: Message): boolean => answer.isCut === true || answer.parts.some(leadsToMoreRows);

function leadsToMoreRows(part: Part): boolean {
  if (part.kind === "list") return (part.others ?? 0) > 0;
  if (part.kind === "menu") return part.choices.some(({ command }) => command.includes("--page"));
  const buttons = part.kind === "buttons" ? allButtons(part) : [];
  return buttons.some(({ action, value }) => action === "next-page" || value.includes("--page"));
}

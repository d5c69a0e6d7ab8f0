// Hands a pipe's first greps to the read, and applies the rest of the pipe to an answer that has used them.

import { bold, code, type Message, message } from "../../core/messages/message.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import type { LineFilter } from "../../core/verbs/line-filter.ts";
import { filterAnswer } from "./filter.ts";
import { placeholderNote } from "./notes.ts";
import { selectRows } from "./select.ts";
import { type Pipe, rewritesLines, type Stage } from "./stages.ts";

/** Such a stage can't run on each container's log alone, nor on lines that begin with their source. */
const needsWholeText = (stage: Stage): boolean =>
  rewritesLines(stage) || (stage.kind === "grep" && stage.max < Infinity);

function withLogAsText(answer: Message, { stages }: Pipe): Message {
  const { logLines, parts } = answer;
  if (!logLines?.length || !stages.some(needsWholeText)) return answer;
  const searched = `${counted(logLines.length, "line")} of the log`;
  return {
    ...answer,
    parts: parts.map((part) => (part.kind === "code" ? { ...part, text: "" } : part)),
    printed: { text: logLines.join("\n"), searched, notSearched: "hidden values, and lines that were not read" },
  };
}

function leadingGreps({ stages }: Pipe): readonly Stage[] {
  const end = stages.findIndex((stage) => stage.kind !== "grep" || needsWholeText(stage));
  return end === -1 ? stages : stages.slice(0, end);
}

export const toLineFilter =
  (pipe: Pipe): LineFilter =>
  (lines) =>
    selectRows(lines, leadingGreps(pipe));

export async function finishPipe(...[read, pipe, reader]: Parameters<typeof filterAnswer>): Promise<Message | Refusal> {
  const answer = withLogAsText(read, pipe);
  const { searched } = answer;
  if (searched === undefined) return filterAnswer(answer, pipe, reader);
  const greps = leadingGreps(pipe);
  const stages = pipe.stages.slice(greps.length);
  const isCount = stages[0]?.kind === "count";
  const rest = await filterAnswer(answer, { ...pipe, stages: isCount || searched.kept === 0 ? [] : stages }, reader);
  if (isRefusal(rest)) return rest;
  const all = counted(searched.total, "line");
  const matched = isCount ? searched.kept : searched.matched;
  const title = greps.length === 0 ? all : `${matched} of ${all} ${matched === 1 ? "matches" : "match"}`;
  const parts = rest.parts.filter(({ kind }) => !isCount || kind !== "code");
  if (matched === 0) parts.push(...placeholderNote(greps));
  return message(title, [{ kind: "text", text: [bold(title), " ", code(pipe.text)] }, ...parts], rest.attachments);
}

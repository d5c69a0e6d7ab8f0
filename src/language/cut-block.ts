// Refuses a command whose code block may be only a part of what was pasted.

import type { CommandInput, CutBlock } from "../core/ports/surface.ts";
import { isRefusal, type Refusal, refuse } from "../core/refusal.ts";
import { runsAfterAnyWords } from "../dispatch/prefaced-command.ts";
import type { Parsed } from "../dispatch/resolve/parsed.ts";

const refusals: Readonly<Record<CutBlock, Refusal>> = {
  open: refuse(
    "cut-code-block",
    "Nothing was done: a code block never closes, so a part of it may be missing.",
    "Close it with three backticks. If Slack has split a long message, attach the text as a file.",
  ),
  "at-limit": refuse(
    "cut-code-block",
    "Nothing was done: the code block ends a message of nearly 4,000 characters, where Slack may have split it.",
    "Attach the text as a file.",
  ),
};

export function checkWholeBlock({ cutBlock }: CommandInput, parsed: Parsed | Refusal): Refusal | null {
  if (cutBlock === undefined) return null;
  if (isRefusal(parsed)) return refusals[cutBlock];

  const { action } = parsed;
  const takesDocument = Object.values(action.params).some(({ place }) => place === "document");
  return runsAfterAnyWords(action) && !takesDocument ? null : refusals[cutBlock];
}

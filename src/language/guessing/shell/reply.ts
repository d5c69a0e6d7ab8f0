// Answers a line that was written for a shell as the command in it, and names what was left out.

import type { Reply } from "../../../core/ports/surface.ts";
import { isRefusal } from "../../../core/refusal.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { TypedLine } from "../../../dispatch/handling.ts";
import { checkNoCredential } from "../../credentials.ts";
import { parse } from "../../parse/parse.ts";
import { leftOutNote } from "../reply.ts";
import { withNote } from "../with-note.ts";
import { readShellLine } from "./read.ts";
import { beforeDashes } from "./syntax.ts";

/** A cheap check, so that other commands cost nothing. */
const mayBePasted = /\b(?:kubectl|kubecolor|kc?|oc|helm|flux|argocd)\b| # /i;

const noTerminal = "Left out: the terminal. The command runs once, and you can't type into it.";

/** Returns null for a line without a shell's syntax. */
export function replyToShellLine({ verbs, clock }: Deps, { input, parsed, run }: TypedLine): Promise<Reply> | null {
  const { origin, text, document } = input;
  if (origin.surface === "form" || document !== null || !mayBePasted.test(text)) return null;
  // A button's `helm upgrade` is the bot's own command, with its quotes removed already.
  if (origin.surface === "button" && !isRefusal(parsed) && text.startsWith(parsed.action.name)) return null;
  const line = readShellLine(text, clock.now());
  if (line === null) return null;
  const wantsTerminal = !isRefusal(line) && /\sexec\s(?:.*\s)?(?:-i?ti?|--tty)(?!\S)/s.test(beforeDashes(line.text));
  if (!isRefusal(line) && line.text === text && !wantsTerminal) return null;
  // The answer repeats parts of the line. One with a credential takes the usual way, which reports it.
  if (checkNoCredential(input, parsed)) return null;
  // Without its text, no later step reads the line in another way.
  if (isRefusal(line)) return run({ ...input, text: "", isReread: true }, line);
  const meant = parse(line.text, verbs);
  const note = leftOutNote(line.leftOut);
  // The person sees what is left out before anything is requested.
  const needsButton = note !== "" && !isRefusal(meant) && meant.action.kind !== "read";
  const reply = run({ ...input, text: line.text, ...(needsButton && { isGuess: true }) }, meant);
  return reply.then((answer) => withNote(answer, wantsTerminal && answer.kind === "message" ? noTerminal : note));
}

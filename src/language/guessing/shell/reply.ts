// Answers a line that was written for a shell as the command in it, and names what was left out.

import type { Reply } from "../../../core/ports/surface.ts";
import { isOffer, isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { TypedLine } from "../../../dispatch/handling.ts";
import { checkNoCredential } from "../../credentials.ts";
import { parse } from "../../parse/parse.ts";
import { plainText } from "../../parse/tokens.ts";
import { findHelpCommand } from "../../parse/tools/help.ts";
import { leftOutNote } from "../reply.ts";
import { terminalNote } from "../terminal.ts";
import { withNote } from "../with-note.ts";
import { readShellLine } from "./read.ts";
import { beforeDashes } from "./syntax.ts";

/** A cheap check, so that other commands cost nothing. */
const mayBePasted = /\b(?:kubectl|kubecolor|kc?|oc|helm|flux|argocd)\b| # |[;\n]\s*done\b/i;

const noTerminal = "Left out: the terminal. The command runs once, and you can't type into it.";

/** Returns null for a line without a shell's syntax. */
export function replyToShellLine(deps: Deps, typed: TypedLine): Promise<Reply> | null {
  const { verbs, clock } = deps;
  const { input, parsed, run } = typed;
  const { origin, text, document } = input;
  if (origin.surface === "form" || document !== null || !mayBePasted.test(text)) return null;
  // A button's `helm upgrade` is the bot's own command, with its quotes removed already.
  if (origin.surface === "button" && !isRefusal(parsed) && text.startsWith(parsed.action.name)) return null;
  const line = readShellLine(text, clock.now());
  if (line === null) return null;
  const wantsTerminal = !isRefusal(line) && /\sexec\s(?:.*\s)?(?:-i?ti?|--tty)(?!\S)/s.test(beforeDashes(line.text));
  const help = isRefusal(line) ? null : findHelpCommand(plainText(line.text), verbs);
  if (!isRefusal(line) && line.text === text && !wantsTerminal && help === null) return null;
  // The answer repeats parts of the line. One with a credential takes the usual way, which reports it.
  if (checkNoCredential(input, parsed)) return null;
  if (isRefusal(line)) return replyWithRefusal(deps, typed, line);
  if (help !== null) return run({ ...input, text: help, isReread: true }, parse(help, verbs));

  const meant = parse(line.text, verbs);
  const note = leftOutNote(line.leftOut);
  // The person sees what is left out before anything is requested.
  const needsButton = note !== "" && !isRefusal(meant) && meant.action.kind !== "read";
  const reply = run({ ...input, text: line.text, ...(needsButton && { isGuess: true }) }, meant);
  return reply.then((answer) => withNote(answer, wantsTerminal && answer.kind === "message" ? noTerminal : note));
}

async function replyWithRefusal(deps: Deps, { input, run }: TypedLine, why: Refusal): Promise<Reply> {
  const { checkNotDeclined, withTranslatedButtons } = await import("./tool-line.ts");
  const context = { verbs: deps.verbs, now: deps.clock.now(), terminal: terminalNote(deps, input.origin) };
  const refusal = isOffer(why) ? withTranslatedButtons(why, context) : (checkNotDeclined(input.text, context) ?? why);

  // Without its text, no later step reads the line in another way.
  const reply = await run({ ...input, text: "", isReread: true }, refusal);
  return refusal.cause === "needs-shell" ? withNote(reply, context.terminal) : reply;
}

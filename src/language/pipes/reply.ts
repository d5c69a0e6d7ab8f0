// Replies to a line with a pipe: runs the read before it and filters the answer. Any other verb is refused.

import type { CommandInput, Reply } from "../../core/ports/surface.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { escapedText } from "../../core/verbs/command-text.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { isQuestion } from "../../dispatch/inexact-text.ts";
import { refusal } from "../../dispatch/refused.ts";
import { commandText } from "../../dispatch/resolve/command-text.ts";
import type { Parsed } from "../../dispatch/resolve/parsed.ts";
import { refusePipe } from "../../dispatch/resolve/refuse-pipe.ts";
import { parse } from "../parse/parse.ts";
import type { Reader } from "./filter-rows.ts";
import { finishPipe, toLineFilter } from "./searched.ts";
import { freeTextParam, type PipedLine } from "./split.ts";
import { readPipe } from "./stages.ts";

type Run = (input: CommandInput, parsed: Parsed | Refusal) => Promise<Reply>;

/** Returns null if the line is a phrase for a note or a title, to which the pipe then belongs. */
export async function replyWithPipe(deps: Deps, input: CommandInput, line: PipedLine, run: Run): Promise<Reply | null> {
  const parsed = parse(line.head, deps.verbs);
  const pipe = readPipe(line.pipe);
  const typedVerb = isRefusal(parsed) || parsed.action.kind === "read" ? undefined : parsed.action;
  if (isRefusal(pipe) && !isRefusal(parsed)) return refusal(typedVerb ? refusePipe(typedVerb) : pipe);
  const early = isRefusal(pipe) ? {} : { lineFilter: toLineFilter(pipe) };
  const reply = await run({ ...input, text: line.head, isFiltered: true, ...early }, parsed);
  if (reply.kind === "message") {
    const isAfterKubectl = /^[`$\s]*(?:kubectl|kc?|oc)\s/i.test(line.head);
    const filtered = isRefusal(pipe)
      ? pipe
      : await finishPipe(reply.message, { ...pipe, isAfterKubectl }, await findReader(deps, input));
    if (isRefusal(filtered)) return refusal(filtered);
    const isAsked = !isRefusal(parsed) && isQuestion(line.head) && parsed.action.name !== "why";
    const ran = reply.ran ?? (isAsked ? commandText(parsed.action, parsed.typed, { place: parsed }) : undefined);
    return { ...reply, message: filtered, ...(ran === undefined ? {} : { ran: `${ran} ${line.pipe}` }) };
  }
  if (reply.kind === "nothing") return reply;
  const offered = (reply.kind === "refusal" ? (reply.refusal.choices ?? []) : []).flatMap(({ command }) => {
    const choice = parse(command, deps.verbs);
    return isRefusal(choice) ? [] : [choice.action];
  });
  const [first] = offered;
  if (typedVerb === undefined && first?.kind === "own" && freeTextParam(first) !== undefined) return null;
  // A form or a button would run the command without its pipe.
  const other = typedVerb ?? offered.find(({ kind }) => kind !== "read");
  if (other !== undefined) return refusal(refusePipe(other));
  if (reply.kind === "refusal") return refusal(withPipe(reply.refusal, line.pipe));
  return refusal(reply.form.lacks ?? refusePipe({ name: reply.form.verb, kind: "read" }));
}

function withPipe(refused: Refusal, pipe: string): Refusal {
  if (refused.choices === undefined) return refused;
  const choices = refused.choices.map(({ label, command }) => ({ label, command: `${command} ${escapedText(pipe)}` }));
  return { ...refused, choices };
}

async function findReader({ people, runJq }: Deps, { origin }: CommandInput): Promise<Reader> {
  const asker = await people.person(origin.account.userId);
  return {
    zone: isRefusal(asker) ? "UTC" : asker.zone,
    runJq,
    async nameOf(userId) {
      const person = await people.person(userId);
      return isRefusal(person) ? null : person.name;
    },
  };
}

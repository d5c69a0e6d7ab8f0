// Replies to a line with a pipe: runs the read before it and filters the answer. Any other verb is refused.

import type { Message, Part } from "../../core/messages/message.ts";
import type { CommandInput, Reply } from "../../core/ports/surface.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { escapedText, sentence } from "../../core/verbs/command-text.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { CommandDeps } from "../../dispatch/handling.ts";
import { isQuestion } from "../../dispatch/inexact-text.ts";
import { refusal } from "../../dispatch/refused.ts";
import { commandText } from "../../dispatch/resolve/command-text.ts";
import type { Parsed } from "../../dispatch/resolve/parsed.ts";
import { refusePipe } from "../../dispatch/resolve/refuse-pipe.ts";
import { parse } from "../parse/parse.ts";
import type { Reader } from "./filter-rows.ts";
import { small, warning } from "./notes.ts";
import { finishPipe, toLineFilter } from "./searched.ts";
import { freeTextParam, type PipedLine } from "./split.ts";
import { readPipe } from "./stages.ts";
import type { Listing } from "./xargs.ts";

type Run = (input: CommandInput, parsed: Parsed | Refusal) => Promise<Reply>;

/** Returns null if the line is a phrase for a note or a title, to which the pipe then belongs. */
export async function replyWithPipe(
  commandDeps: CommandDeps,
  input: CommandInput,
  line: PipedLine,
  run: Run,
): Promise<Reply | null> {
  const { deps } = commandDeps;
  const parsed = parse(line.head, deps.verbs);
  const pipe = readPipe(line.pipe);
  const typedVerb = isRefusal(parsed) || parsed.action.kind === "read" ? undefined : parsed.action;
  if (isRefusal(pipe) && !isRefusal(parsed)) return refusal(typedVerb ? refusePipe(typedVerb) : pipe);
  const early = isRefusal(pipe) ? {} : { lineFilter: toLineFilter(pipe) };
  const reply = await run({ ...input, text: line.head, isFiltered: true, ...early }, parsed);
  if (reply.kind === "message") {
    const isAfterKubectl = /^[`$\s]*(?:kubectl|kc?|oc)\s/i.test(line.head);
    if (isRefusal(pipe)) return refusal(pipe);
    const read = reply.ran === undefined ? parsed : parse(escapedText(reply.ran), deps.verbs);
    const filtered = await finishWithXargs(
      commandDeps,
      { input, answer: reply.message, pipe: { ...pipe, isAfterKubectl } },
      read,
    );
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

/** The answer shows what `xargs` would get, and then the button for it, or why there is none. */
async function finishWithXargs(
  commandDeps: CommandDeps,
  listing: Omit<Listing, "read">,
  read: Parsed | Refusal,
): Promise<Message | Refusal> {
  const { input, answer, pipe } = listing;
  const reader = await findReader(commandDeps.deps, input);
  if (isRefusal(read) || !pipe.leftOut.includes("xargs")) return finishPipe(answer, pipe, reader);

  const offer = await (await import("./xargs.ts")).offerForListed(commandDeps, { ...listing, read });
  const shown = await finishPipe(answer, offer === null ? pipe : { ...pipe, leftOut: "" }, reader);
  if (offer === null || isRefusal(shown)) return shown;

  if (isRefusal(offer)) {
    const why = warning(...sentence(`Nothing was requested. ${offer.message} ${offer.hint}`.trim()));
    return { ...shown, parts: [why, ...shown.parts] };
  }

  const { label, command: value } = offer.choice;
  const note = small(`Nothing was requested yet. The button takes exactly these objects. ${offer.note}`.trim());
  const button: Part = { kind: "buttons", buttons: [{ action: "run-command", label, value }] };
  return { ...shown, parts: [...shown.parts, note, button] };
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

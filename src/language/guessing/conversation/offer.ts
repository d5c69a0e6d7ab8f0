// Finds the commands of a line once a name stands for its pronoun. It runs a single read, and only offers the rest.

import { formatHint, type Hint, hintLines, joinLines, toParts } from "../../../core/hint.ts";
import type { Reply } from "../../../core/ports/surface.ts";
import {
  asOffer,
  hintFields,
  hintOf,
  isOffer,
  isRefusal,
  type Refusal,
  refuse,
  withHint,
} from "../../../core/refusal.ts";
import { orCommands } from "../../../core/verbs/command-text.ts";
import type { CheckedLine } from "../../../dispatch/handling.ts";
import { unconfirmedCode } from "../../../dispatch/inexact-text.ts";
import { refusal } from "../../../dispatch/refused.ts";
import type { Parsed, Verbs } from "../../../dispatch/resolve/parsed.ts";
import { wholeText } from "../../parse/next-command.ts";
import { parse } from "../../parse/parse.ts";
import { kindTitles } from "../names/by-kind.ts";
import type { NamedTarget } from "../names/name.ts";
import { findSlot, slotAccepts } from "../names/slots.ts";
import { replyToGuess, toChoices } from "../reply.ts";
import { maxTargets } from "./spelled.ts";

export interface Speaker extends Pick<CheckedLine, "input" | "run"> {
  readonly verbs: Verbs;
}

interface Attempt {
  /** The line with the name in it, as Slack would send it. */
  readonly text: string;
  /** Commands that lose this target are dropped. */
  readonly target?: NamedTarget;
}

/** Nothing is wrong with the person's words, so it has no stop sign and is not recorded. */
export const explain = (message: string, hint: string): Reply =>
  refusal(asOffer(refuse("no-such-target", message, hint)));

export const formatTarget = ({ object, kind, name }: NamedTarget): string =>
  `the ${object?.kind.kind ?? kindTitles[kind]} ${name}`;

export const refuseKind = (target: NamedTarget): Refusal =>
  asOffer(
    refuse("wrong-kind", `That does not work on ${formatTarget(target)}.`, "If you mean something else, name it."),
  );

/** `note` says how the line was read. */
export async function replyToAttempts(speaker: Speaker, attempts: readonly Attempt[], note: string): Promise<Reply> {
  const { verbs, input, run } = speaker;
  // Each line takes the way of a typed one, so every phrase works with a pronoun. With `isGuess`, nothing runs.
  const replies = await Promise.all(
    attempts.map(({ text }) => run({ ...input, text, isGuess: true }, parse(text, verbs))),
  );
  const outcomes = replies.flatMap((reply, index) =>
    reply.kind === "refusal" ? findOffered(reply.refusal, verbs, attempts[index]?.target) : [],
  );
  const all = outcomes.flatMap(({ commands }) => commands);
  const commands = [...new Set(all.map(wholeText))].slice(0, maxTargets);
  const [first] = commands;
  const [outcome, other] = outcomes;
  const hints = outcomes.map(({ commands: own, why }) => (own.length > 0 || !other ? hintOf(why) : why.message));
  const hint = mergeHints([...hints, note]);
  if (outcome === undefined) return replies[0] ?? explain("No command fits, so nothing was requested.", note);
  if (first === undefined) return refusal(withHint(hint, { ...outcome.why, choices: [] }));
  if (other === undefined && outcome.why.code === unconfirmedCode && all[0]?.action.kind === "read")
    return replyToGuess(
      { verbs, input, code: unconfirmedCode, run },
      { commands: [first], isSure: true, note: formatHint(hint) },
    );
  const isWorded = other === undefined && commands.every((command) => outcome.why.message.includes(command));
  return refusal(
    asOffer({
      kind: "refusal",
      code: unconfirmedCode,
      message: isWorded ? outcome.why.message : `Did you mean ${orCommands(commands)}?`,
      ...hintFields(hint),
      choices: toChoices(commands),
    }),
  );
}

/** Each line once. How an attempt was read is left out, since nobody typed the attempts. */
function mergeHints(hints: readonly Hint[]): Hint {
  const parts = toParts(joinLines(hints)).filter(({ kind }) => kind !== "read-as");
  const linesByText = new Map(hintLines(parts).map((line) => [formatHint(line), line]));
  return joinLines([...linesByText.values()]);
}

interface Outcome {
  readonly commands: readonly Parsed[];
  readonly why: Refusal;
}

function findOffered(why: Refusal, verbs: Verbs, target: NamedTarget | undefined): Outcome {
  const offered = isOffer(why) || why.code === "ambiguous-target" ? (why.choices ?? []) : [];
  const commands = offered.flatMap(({ command }) => {
    const parsed = parse(command, verbs);
    return isRefusal(parsed) ? [] : ((target === undefined ? parsed : aboutTarget(parsed, target)) ?? []);
  });
  return { commands, why: target && offered.length > 0 && commands.length === 0 ? refuseKind(target) : why };
}

/** These look for their word in names, so they can't take a full name. */
const nameFilters = /^(?:alerts|incidents|rules|traces)$/;

/** Returns the command with the target spelled as the verb takes it, or null if it is not about that target. */
function aboutTarget(parsed: Parsed, target: NamedTarget): Parsed | null {
  const { action, typed } = parsed;
  const slot = findSlot(action, typed);
  const key = Object.keys(typed).find((name) => typed[name] === target.typed || typed[name] === target.name);
  if (key !== undefined && nameFilters.test(action.name)) {
    // A trace system has its own names for where a service runs.
    const { cluster } = target;
    const place = cluster !== null && "cluster" in action.params && action.name !== "traces" ? { cluster } : {};
    return { ...parsed, typed: { ...typed, ...place, [key]: target.name } };
  }
  if (slot === null || target.kind === "request") return parsed;
  const text = typed[slot.key];
  if (text === undefined) return key === undefined ? null : parsed;
  if (slot.spec === undefined) return parsed;
  if (text === target.name || text === target.typed) {
    const fits = target.object === undefined ? slot.spec.scope !== "object" : slotAccepts(slot, target);
    return fits ? { ...parsed, typed: { ...typed, [slot.key]: target.typed } } : null;
  }
  const isNamesake = text.endsWith(`/${target.name}`) && text.includes(":") && !text.startsWith(`${target.cluster}:`);
  return isNamesake ? null : parsed;
}

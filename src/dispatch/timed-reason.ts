// Stops a command whose reason is only a time or a condition: it would run at once, and was meant for later.

import type { Person } from "../core/person.ts";
import type { CommandInput } from "../core/ports/surface.ts";
import { type Refusal, refuse } from "../core/refusal.ts";
import { parseReason } from "../core/verbs/reason.ts";
import type { Deps } from "./deps.ts";
import { firstResult } from "./hooks.ts";
import { commandText } from "./parse/command-text.ts";
import type { Parsed } from "./parse/parsed.ts";
import { readLengthPhrase, timeInReason } from "./parse/reason-time.ts";
import { findTimes } from "./parse/times.ts";

interface CommandSource {
  readonly input: CommandInput;
  readonly person: Person;
}

/** The text with which an incident is resolved, mitigated or reopened counts as its reason. */
const isReason = ({ name, params }: Parsed["action"], key: string): boolean =>
  params[key]?.usage.endsWith("REASON") || (key === "text" && /^incident (?:resolve|mitigate|reopen)$/.test(name));

/** Returns the reason, wherever the verb keeps it, and a function that builds the command with another reason. */
function splitReason(parsed: Parsed): readonly [reason: string | null, (cause: string | null) => Parsed] {
  const key = Object.keys(parsed.typed).find((name) => isReason(parsed.action, name));
  if (key === undefined) return [parsed.reason, (reason) => ({ ...parsed, reason })];
  const { [key]: text = "", ...others } = parsed.typed;
  // A delegation's reason follows its other terms.
  const hasTerms = parsed.action.params[key]?.usage.includes("because") === true;
  const terms = hasTerms ? text.replace(/\bbecause\b.*/is, "") : "";
  const withCause = (cause: string | null): Parsed => {
    const kept = hasTerms ? `${terms}because ${cause ?? "REASON"}` : cause;
    return { ...parsed, typed: kept === null ? others : { ...others, [key]: kept } };
  };
  return [parseReason(text.slice(terms.length)), withCause];
}

/** A stop must not be refused for words that don't postpone it: “not today” is about the request that is cancelled. */
function isStopForNow({ name }: Parsed["action"], when: string): boolean {
  if (name === "cancel") return /^(?:not|wait|only)\b/i.test(when);
  // These verbs have their own duration, and “during the sale” says what they are for.
  if (name === "freeze" || name === "silence") return /^(?:during|while|until|till?)\b/i.test(when);
  return name === "halt" && findTimes(when).every(({ kind }) => kind === "end" || kind === "other");
}

/** In “it has been slow for 2h”, the time looks back. */
const looksBack = /\b(?:been|has|have|had|was|were)\b|'ve\b/i;

/** “because of the sale for 2h” would be a lasting change, which nobody meant. */
function checkLengthInReason(parsed: Parsed): Refusal | null {
  const { action, typed, reason, cluster, namespace } = parsed;
  if (reason === null || action.edits === undefined || !("for" in action.params) || "for" in typed) return null;
  const found = findTimes(reason).find(({ kind, text }) => kind === "end" && /^for /i.test(text));
  const clause =
    reason
      .slice(0, found?.from)
      .split(/[,;.] /)
      .at(-1) ?? "";
  if (found === undefined || looksBack.test(clause)) return null;
  const cause = `${reason.slice(0, found.from)}${reason.slice(found.to)}`.replace(/[\s,;]+$/, "").replaceAll("`", "'");
  const length = readLengthPhrase(found.text) ?? "DURATION";
  const command = commandText(
    action,
    { ...typed, for: length },
    { reason: cause.trim() || null, place: { cluster, namespace } },
  );
  return refuse(
    "bad-argument",
    `Nothing was requested: “${found.text}” is in the reason, so the change would last.`,
    `For a time: \`/ops ${command}\`. For good: leave the time out of the reason.`,
  );
}

/** Only what a person typed or filled in is checked. A feature can word the refusal, but not lift it. */
export async function checkReason(
  deps: Pick<Deps, "features" | "clock">,
  parsed: Parsed,
  { input, person }: CommandSource,
): Promise<Refusal | null> {
  const { action, typed } = parsed;
  const saysWhen = "when" in action.params || (action.params.from?.usage === "TIME" && "from" in typed);
  if (input.isFromPerson !== true || action.kind === "read" || parsed.dryRun || saysWhen) return null;
  const [reason, withCause] = splitReason(parsed);
  const timed = reason === null ? null : timeInReason(reason);
  if (timed === null) return checkLengthInReason(parsed);
  if (isStopForNow(action, timed.when)) return null;
  const note = `“${timed.when.replaceAll("`", "'").replaceAll(/ +/g, " ")}” says when, not why. To do it now, give only the cause as the reason.`;
  const later = { parsed: withCause(timed.cause), when: timed.when, note, now: deps.clock.now(), zone: person.zone };
  const offer = await firstResult(deps, ({ guessing }) => guessing)?.offerForLater(later);
  return offer ?? refuse("bad-argument", "Nothing was requested.", note);
}

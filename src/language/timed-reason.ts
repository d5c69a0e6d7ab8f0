// Asks what is meant if a reason may say when a command should start, or how long its change should last.

import { isDeepStrictEqual } from "node:util";
import { joinLines } from "../core/hint.ts";
import type { Person } from "../core/person.ts";
import type { CommandInput } from "../core/ports/surface.ts";
import { asOffer, hintOf, isRefusal, type Refusal, refuse, withHint } from "../core/refusal.ts";
import { redact } from "../core/secrets/secrets.ts";
import { escapedText } from "../core/verbs/command-text.ts";
import { parseReason } from "../core/verbs/reason.ts";
import type { Deps } from "../dispatch/deps.ts";
import { commandText, hasVerbatimText } from "../dispatch/resolve/command-text.ts";
import type { Parsed, Verbs } from "../dispatch/resolve/parsed.ts";
import { parse } from "./parse/parse.ts";
import { findDoubtfulLength } from "./parse/reason-length.ts";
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

/** “because of the sale for 2h” may be meant to end after 2h, and would last. */
function checkLengthInReason(parsed: Parsed, source: { verbs: Verbs; input: CommandInput }): Refusal | null {
  const { action, typed, reason } = parsed;
  if (reason === null || action.edits === undefined || action.params.for === undefined || "for" in typed) return null;
  const found = findDoubtfulLength(reason);
  if (found === null) return null;
  const length = readLengthPhrase(found.text);
  const timed =
    length === null || isRefusal(action.params.for.read(length))
      ? []
      : [{ label: `For ${length}`, parsed: { ...parsed, typed: { ...typed, for: length } }, words: `for ${length}` }];
  const question = refuse(
    "bad-argument",
    `Nothing was requested yet. Does “${found.text}” say how long the change should last?`,
    timed.length > 0 ? "" : "For a time: write a length of 1m to 7d, such as “for 2h”, before the reason.",
  );
  return withReadings(question, [...timed, asTyped("For good", parsed)], source);
}

/** Only what a person typed or filled in is checked. */
export async function checkReason(
  deps: Pick<Deps, "clock" | "verbs">,
  parsed: Parsed,
  { input, person }: CommandSource,
): Promise<Refusal | null> {
  const { action, typed } = parsed;
  const saysWhen = "when" in action.params || (action.params.from?.usage === "TIME" && "from" in typed);
  if (input.isFromPerson !== true || action.kind === "read" || parsed.dryRun || saysWhen) return null;
  if (parsed.keepsReason === true) return null;
  const source = { verbs: deps.verbs, input };
  const [reason, withCause] = splitReason(parsed);
  const timed = reason === null ? null : timeInReason(reason);
  // “because of tomorrow” names an occasion.
  const isOccasion = timed?.cause === null && /\bbecause +of /i.test(input.text);
  const isLength = action.edits !== undefined && "for" in action.params && readLengthPhrase(reason ?? "") !== null;
  if (timed === null || isOccasion || isLength) return checkLengthInReason(parsed, source);
  if (isStopForNow(action, timed.when)) return null;
  const note = `“${timed.when.replaceAll("`", "'").replaceAll(/ +/g, " ")}” seems to say when, not why.`;
  // This module is loaded on first use, like the phrase modules.
  const { offerParts } = await import("./guessing/offer-parts.ts");
  const parts = [[{ parsed: withCause(timed.cause), waitsFor: findTimes(timed.when), end: null }]];
  const here = { now: deps.clock.now(), zone: person.zone };
  const refusal = offerParts({ parts, leftOut: [], notes: [note] }, "bad-argument", here);
  // The buttons for a pronoun lose their labels, so none would say “now”.
  return input.isGuess ? refusal : withReadings(refusal, [asTyped("Now, with this reason", parsed)], source);
}

// Offers the readings of a command whose reason has a time. Each keeps the reason as it was typed.

interface ReasonReading {
  readonly label: string;
  readonly parsed: Parsed;
  /** What it adds to the typed command. */
  readonly words: string;
}

/** Two of them fit a hint, and each a button. */
const maxLength = 1_000;

const asTyped = (label: string, parsed: Parsed): ReasonReading => ({
  label,
  parsed: { ...parsed, keepsReason: true },
  words: "--keep-reason",
});

/** The hint names each reading too, since a form shows no buttons, and a button can't carry an attachment. */
function withReadings(
  refusal: Refusal,
  readings: readonly ReasonReading[],
  { verbs, input }: { readonly verbs: Verbs; readonly input: CommandInput },
): Refusal {
  const offers = readings.map((one) => ({ ...one, text: input.document ? null : exactText(one.parsed, verbs) }));
  const lines = offers.map(({ label, text, words }) =>
    text === null
      ? `${label}: send the command again, with “${words}” before the reason.`
      : `${label}: \`/ops ${text}\``,
  );
  const choices = offers.flatMap(({ label, text }) => (text === null ? [] : { label, command: escapedText(text) }));
  const hint = joinLines([hintOf(refusal), ...lines]);
  return asOffer(withHint(hint, { ...refusal, choices: [...(refusal.choices ?? []), ...choices] }));
}

/** Null for a free command, which is never offered, and for text that would not come back as the same command. */
function exactText(parsed: Parsed, verbs: Verbs): string | null {
  const text = commandText(parsed.action, parsed.typed, { ...parsed, place: parsed });
  const sent = escapedText(text);
  if (hasVerbatimText(parsed) || sent.length > maxLength || /[`\n]/.test(text) || redact(text) !== text) return null;
  const again = parse(sent, verbs);
  const meaning = ({ action, typed, reason, keepsReason }: Parsed) => [action.name, { ...typed }, reason, keepsReason];
  return !isRefusal(again) && isDeepStrictEqual(meaning(again), meaning(parsed)) ? text : null;
}

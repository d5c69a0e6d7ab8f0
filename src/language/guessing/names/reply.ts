// Replies to a line that could not be taken as typed, if its names and filler words can be understood.

import type { CommandInput, Reply } from "../../../core/ports/surface.ts";
import { isOffer, isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { RefusalCode } from "../../../core/refusal-codes.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import type { CommandDeps } from "../../../dispatch/handling.ts";
import { mayGuess } from "../../../dispatch/inexact-text.ts";
import type { Parsed } from "../../../dispatch/resolve/parsed.ts";
import { wholeText } from "../../parse/next-command.ts";
import { parse } from "../../parse/parse.ts";
import { hasValidArgs } from "../../parse/positional-args.ts";
import { replyToGuess, toChoices } from "../reply.ts";
import { workOut } from "../values/work-out.ts";
import { exactCommands, typedVerb } from "./exact-commands.ts";
import { withExactDurations } from "./filler-words.ts";
import { placeFlagValue } from "./places.ts";
import { findAsker, type Reading, toReading } from "./resolution.ts";
import { mayBeName } from "./workload-readings.ts";

/**
 * The refusals that a wrong name or filler word can cause. A name in the wrong place is often one that the person may
 * not read.
 */
const guessableCodes: ReadonlySet<RefusalCode> = new Set([
  ...(["no-such-verb", "missing-argument", "bad-argument", "unknown-flag", "too-many-words", "wrong-kind"] as const),
  ...(["no-such-cluster", "no-such-namespace", "no-such-kind", "no-such-target", "no-such-system"] as const),
  ...(["cluster-forbids", "denied-by-policy", "no-rule", "no-metrics"] as const),
]);

const maxChoices = 20;

/** Finds commands that would be accepted as typed and then do nothing. For example, no namespace has capitals. */
export function looksInexact(parsed: Parsed): boolean {
  // `delegate` parses its duration only while it runs, and a delivery runs only once.
  if (parsed.action.name === "delegate" && parsed.typed.to?.startsWith("@"))
    return withExactDurations(parsed.typed.terms ?? "") !== (parsed.typed.terms ?? "");
  if (parsed.action.name === "silence" && mayBeName(parsed.typed.matchers)) return true;
  return /[A-Z]/.test(placeFlagValue(parsed, "namespace") ?? "");
}

interface FailedLine {
  readonly input: CommandInput;
  readonly parsed: Parsed | Refusal;
  readonly code: RefusalCode;
  /** Handles a command without reading it again. */
  readonly run: (input: CommandInput, parsed: Parsed) => Promise<Reply>;
  /** Returns and records a refusal in place of the first one. */
  readonly refused: (refusal: Refusal) => Promise<Reply>;
}

/** Returns null if the line has no other meaning, so that its refusal is shown. */
export async function replyByNames(commandDeps: CommandDeps, failed: FailedLine): Promise<Reply | null> {
  const { input, parsed, code, run } = failed;
  const { verbs } = commandDeps.deps;
  // A tag such as 20260105 looks like a revision.
  const asTyped = code === "no-such-revision" && !isRefusal(parsed) ? toReading([parsed]) : null;
  if (!mayGuess(input) || input.document !== null || (asTyped === null && !guessableCodes.has(code))) return null;
  const asker = await findAsker(commandDeps, input.origin);
  const reading = asker && (await (asTyped === null ? exactCommands(asker, input.text) : workOut(asker, asTyped)));
  if (reading === null) return null;
  // The first refusal is more helpful, unless it called a known name unknown.
  if (isRefusal(reading))
    return isOffer(reading) || ["no-such-verb", "no-such-target"].includes(code) ? failed.refused(reading) : null;
  const [command, fallback] = reading.commands;
  if (!isRefusal(parsed) && command === wholeText(parsed)) return null;
  const text = escapedText(command);
  const guessed = parse(text, verbs);
  if (isRefusal(guessed) || (isRefusal(parsed) && !hasValidWords(guessed))) return null;
  // In `delegate my approvals for a week`, more than the length is inexact.
  if (guessed.action.name === "delegate" && !hasValidWords(guessed)) return null;
  // In `run nightly pipeline`, the second word is not a runbook parameter.
  if (guessed.typed.values?.split(" ")[0]?.includes("=") === false) return null;
  if (reading.isMenu) return { kind: "refusal", refusal: menuRefusal(reading) };
  // An object that the person may not list could have the same name.
  if (reading.isExact && code !== "cluster-forbids" && guessed.action.kind !== "read") {
    const reply = await run({ ...input, text }, { ...guessed, typedWord: typedVerb(input.text, verbs) });
    return reply.kind === "message" ? { ...reply, ran: command } : reply;
  }
  const context = { verbs, input, code, run };
  const reply = await replyToGuess(context, reading);
  const hasNoMetrics = reply.kind === "refusal" && reply.refusal.code === "no-metrics";
  return hasNoMetrics && fallback !== undefined ? replyToGuess(context, { commands: [fallback], isSure: true }) : reply;
}

function hasValidWords({ action, typed }: Parsed): boolean {
  const typedParams = Object.entries(action.params).filter(([key]) => typed[key] !== undefined);
  return hasValidArgs({ ...action, params: Object.fromEntries(typedParams) }, typed);
}

function menuRefusal({ commands }: Reading): Refusal {
  const more = commands.length > maxChoices ? ` The first ${maxChoices} are listed.` : "";
  return refuse(
    "ambiguous-target",
    `There are ${commands.length} matches.`,
    `Choose one, or type more of the name.${more}`,
    toChoices(commands.slice(0, maxChoices)),
  );
}

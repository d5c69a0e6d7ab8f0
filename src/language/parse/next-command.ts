// Appends the corrected command to the hint of a refusal, if the person can fix it by retyping.

import {
  commandsIn,
  formatHint,
  type Hint,
  type HintPart,
  mapCommands,
  retypePart,
  toParts,
  usagePart,
} from "../../core/hint.ts";
import { detailOf, fixesOf, hintOf, isOffer, isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { RefusalCode } from "../../core/refusal-codes.ts";
import type { WrongFlag } from "../../core/refusal-details.ts";
import { escapedText, orCommands } from "../../core/verbs/command-text.ts";
import { verbWord } from "../../core/verbs/verb-aliases.ts";
import { commandText, hasVerbatimText } from "../../dispatch/resolve/command-text.ts";
import type { Parsed, Verbs } from "../../dispatch/resolve/parsed.ts";
import { asTypedParam } from "./as-typed.ts";
import { withEscapedValues } from "./escape-values.ts";
import { withoutFalseReason } from "./extra-words.ts";
import {
  isPlaceholder,
  maxSuggestionLength,
  withInvalidAsPlaceholders,
  withValueFixed,
  withValues,
} from "./fix-value.ts";
import { parse } from "./parse.ts";
import { hasValidArgs } from "./positional-args.ts";
import { proseParam } from "./prose.ts";
import { plainText } from "./tokens.ts";
import { splitVerbatim } from "./verbatim/split.ts";

export interface TypedCommand {
  /** The text as Slack sent it. */
  readonly text: string;
  readonly parsed: Parsed | Refusal;
  readonly verbs: Verbs;
}

/** These are about the words of the command. Others are about rights, the state of things, or a manifest. */
const syntaxCodes: ReadonlySet<RefusalCode> = new Set([
  ...(["missing-argument", "bad-argument", "unknown-flag", "too-long", "wrong-kind"] as const),
  ...(["no-such-verb", "no-such-cluster", "no-such-kind", "no-such-namespace", "no-such-target"] as const),
  ...(["no-such-role", "no-such-system"] as const),
] as const);

export function withNextCommand(typed: TypedCommand, given: Refusal): Refusal {
  const refusal = withoutFalseReason(given);
  const hint = withNextStep(refusal, findNextStep(typed, refusal));
  const ownWords = splitVerbatim(typed.text, typed.verbs)?.head ?? typed.text;
  const isDry = isRefusal(typed.parsed) ? / --dry-run\b/i.test(plainText(ownWords)) : typed.parsed.dryRun;
  const keepDry = (command: string): string => (isDry ? asDryRun(command, typed) : command);
  const rewritten = hint.flatMap((part) => (isRelatedRead(part) ? part : mapCommands([part], keepDry)));
  const choices = refusal.choices?.map(({ label, command }) => ({ label, command: keepDry(command) }));
  return formatHint(rewritten) === refusal.hint && !isDry
    ? refusal
    : { ...refusal, ...refuse(refusal.code, refusal.message, rewritten, choices) };
}

const isRelatedRead = (part: HintPart): boolean => part.kind === "advice" && part.topic === "related-read";

function withNextStep(refusal: Refusal, next: Hint): readonly HintPart[] {
  const lacksFullStop = next !== "" && !/(^|[.?])$/.test(refusal.hint);
  return toParts([lacksFullStop ? `${refusal.hint}.` : hintOf(refusal), next]);
}

function findNextStep({ text, parsed, verbs }: TypedCommand, refusal: Refusal): Hint {
  const { code, message, choices = [] } = refusal;
  if (isOffer(refusal) || choices.length > 0 || commandsIn(toParts([message, hintOf(refusal)])).length > 0) return "";
  const suggest = (lead: Lead, all: readonly Parsed[]): Hint | null => {
    const commands = all.map(withInvalidAsPlaceholders).filter(isTypable).map(wholeText);
    const whole = commands.filter(
      (command) => !/[`\n]/.test(command) && command.length <= maxSuggestionLength && !isRefusal(parse(command, verbs)),
    );
    return whole.length === 0 ? null : lead(...whole.slice(0, 3));
  };
  if (isRefusal(parsed)) {
    const { fixed, lead, verb } = withFlagFixed(text, detailOf(refusal, "wrong-flag"), verbs);
    return suggest(lead, fixed) ?? (verb === null ? "" : usage(verb));
  }
  const corrected = suggest(retypePart, fixesOf(refusal)?.flatMap((values) => withValues(parsed, values)) ?? []);
  if (corrected !== null) return corrected;
  // Slack empties the input field, so “try again” would mean retyping the whole command.
  if (refusal.isRetryable) return suggest(after("To try again:"), [parsed]) ?? "";
  if (!syntaxCodes.has(code) && refusal.cause !== "no-such-name") return "";
  return refusal.byOthers ? "" : (suggest(retypePart, withValueFixed(parsed, refusal)) ?? usage(parsed.action.name));
}

/** Puts the suggested commands into words. */
type Lead = (...commands: readonly string[]) => Hint;

const after =
  (words: string): Lead =>
  (...commands) =>
    `${words} ${orCommands(commands)}`;

const usage = (verb: string): HintPart => usagePart(`help ${verbWord(verb)}`);

export const wholeText = (parsed: Parsed): string =>
  commandText(parsed.action, parsed.typed, { ...parsed, place: parsed });

/** Never suggests a command that would be refused next. A word in capitals is a placeholder for any valid value. */
function isTypable({ action, typed }: Parsed): boolean {
  const params = Object.entries(action.params).filter(([key]) => !isPlaceholder(typed[key] ?? ""));
  return hasValidArgs({ ...action, params: Object.fromEntries(params) }, typed);
}

/** A person who asked for a dry run is never offered the real command. */
function asDryRun(command: string, { parsed: original, verbs }: TypedCommand): string {
  const parsed = parse(command, verbs);
  if (isRefusal(parsed) || parsed.action.kind !== "change" || parsed.dryRun) return command;
  // Another verb is advice, such as `unhalt`, and no guess at what was meant.
  if (!isRefusal(original) && original.action.name !== parsed.action.name) return command;
  if (hasVerbatimText(parsed)) return wholeText({ ...parsed, dryRun: true });
  const reason = parsed.reason === null ? -1 : command.lastIndexOf(` because ${parsed.reason}`);
  return reason === -1 ? `${command} --dry-run` : `${command.slice(0, reason)} --dry-run${command.slice(reason)}`;
}

interface FlagFix {
  /** At most one. */
  readonly fixed: readonly Parsed[];
  readonly lead: Lead;
  readonly verb: string | null;
}

/** Suggests a command with its wrong flag corrected or removed. */
function withFlagFixed(text: string, wrong: WrongFlag | undefined, verbs: Verbs): FlagFix {
  if (wrong === undefined) return { fixed: [], lead: retypePart, verb: null };
  const { verb, typed, meant } = wrong;
  const { head = text, tail = null } = splitVerbatim(text, verbs) ?? {};
  const words = withJoined(plainText(withEscapedValues(head, verbs)).split(/ +/), typed);
  const at = words.lastIndexOf(typed);
  const parseReplaced = (count: number): readonly Parsed[] => {
    const corrected = words.toSpliced(at, count, ...(meant === null ? [] : [meant])).join(" ");
    const parsed = at === -1 ? null : parse(escapedText(corrected) + (tail === null ? "" : ` -- ${tail}`), verbs);
    return parsed === null || isRefusal(parsed) ? [] : [parsed];
  };
  if (meant !== null) return { fixed: parseReplaced(1), lead: retypePart, verb };
  // The next word may have been its value.
  const removed = [...parseReplaced(1), ...(/^[^-]/.test(words[at + 1] ?? "") ? parseReplaced(2) : [])].slice(0, 1);
  // The flag may have meant “only these” or “not yet”, so no command that takes effect is offered without it.
  const harmless = removed
    .filter(({ action }) => action.kind !== "own")
    .map((fix) => (fix.action.kind === "change" ? asDryRunWithout(fix, typed) : fix));
  return {
    fixed: harmless,
    lead: after(harmless[0]?.dryRun ? "To see what it would do without it:" : "Without it:"),
    verb,
  };
}

/** A verb that takes free text would read `--left-out` as a part of it. */
function asDryRunWithout(fix: Parsed, flag: string): Parsed {
  const takesText = (proseParam(fix.action) ?? asTypedParam(fix.action)) !== null;
  return { ...fix, dryRun: true, leftOutFlags: takesText ? undefined : flag.split("=")[0] };
}

/** A line of dataos-ctl is refused with its flag and value as one word, however they were typed. */
function withJoined(words: readonly string[], typed: string): readonly string[] {
  const at = words.findLastIndex((word, index) => `${word}=${words[index + 1]}` === typed);
  return at === -1 ? words : words.toSpliced(at, 2, typed);
}

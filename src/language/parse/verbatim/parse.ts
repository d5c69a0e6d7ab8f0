// Parses a line with text after `--`. If that text has several meanings, it offers each and requests none.

import { asOffer, isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import {
  checkCharacters,
  checkLength,
  checkNothingHidden,
  maxCommandLength,
  maxScriptLength,
} from "../../../core/verbs/command-checks.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import type { Param } from "../../../core/verbs/params.ts";
import { withPlainSpaces } from "../../../core/verbs/slack-formats.ts";
import { commandText } from "../../../dispatch/resolve/command-text.ts";
import type { Parsed, Verbs } from "../../../dispatch/resolve/parsed.ts";
import { maxSuggestionLength } from "../fix-value.ts";
import { decodeWithMarks, findMarked, withoutMarks } from "../slack-markup.ts";
import { moveWordsAfterCode } from "./after-code.ts";
import { checkNoTerminal, withoutKubectl } from "./kubectl-exec.ts";
import { checkNoLocalFile } from "./local-files.ts";
import { listReadings, type Reading, straighten, withoutCode } from "./readings.ts";
import { splitVerbatim, type VerbatimLine } from "./split.ts";
import { withDashesHint } from "./without-dashes.ts";

/** Parses the words before the dashes like any command. `given` holds the text after them. */
type HeadParser = (head: string, given: Parsed["typed"]) => Parsed | Refusal;

/** Escapes make a text longer than the command that it spells. */
const maxTypedLength = 3 * maxScriptLength;

export function parseVerbatim(line: VerbatimLine, verbs: Verbs, parseHead: HeadParser): Parsed | Refusal {
  const param = line.action.params[line.key];
  const max = param?.isShell ? maxCommandLength : maxScriptLength;
  const tooLong = (line.tail ?? "").length > maxTypedLength ? checkLength(line.tail ?? "", max, noun(param)) : null;
  const mistake = tooLong ?? (param?.isShell ? null : checkNoComment(line));
  if (mistake !== null) return mistake;
  const parseLine = (other: VerbatimLine) => parseWithText(other, [], parseHead);
  if (line.tail === null) return withDashesHint(line, parseLine);
  const localFile = checkNoLocalFile(line, parseLine);
  if (localFile !== null) return localFile;
  const moved = moveWordsAfterCode(line);
  if (moved !== line) return isRefusal(moved) ? moved : parseLine(moved);
  const isNamed = line.isAfterReason && hasName(parseLine({ ...line, tail: null }));
  // A named command takes no text, so the dash is its reason's.
  if (isNamed) return parseLine({ ...line, head: `${line.head} - ${line.tail}`, tail: null });
  const later = line.isAfterReason ? splitVerbatim(`${line.head} - ${line.tail}`, verbs) : null;
  return parseWithText(line, later === null || later.tail === null ? [] : [later], parseHead);
}

const noun = (param: Param<unknown> | undefined): string => (param?.isShell ? "command" : "SQL");

/** Otherwise a statement that somebody commented out would run. */
function checkNoComment({ head, tail }: VerbatimLine): Refusal | null {
  const isAtLineStart = head.slice(head.trimEnd().length).includes("\n");
  if (!isAtLineStart || !/^[ \t]*[^\s`][^\n]*\n\s*\S/.test(tail ?? "")) return null;
  const message = "The dashes begin a line, so they may be the start of a comment.";
  return refuse("bad-value", message, "End the first line with two dashes, or put the SQL in a code block.");
}

const hasName = (parsed: Parsed | Refusal): boolean =>
  !isRefusal(parsed) && (parsed.typed.name ?? parsed.typed.query) !== undefined;

interface Meaning extends Pick<Reading, "choices"> {
  readonly parsed: Parsed;
}

/** `later` is the same line, split at its next dashes. */
function parseWithText(line: VerbatimLine, later: readonly VerbatimLine[], parseHead: HeadParser): Parsed | Refusal {
  const doubt = "The first dash may be part of the reason.";
  const all = [...later, line].flatMap((split) =>
    listMeanings(split, parseHead).map((meaning) => {
      if (isRefusal(meaning) || later.length === 0) return meaning;
      const label = split === line ? "From the first dash" : "From the second dash";
      return { ...meaning, choices: [{ doubt, label }, ...meaning.choices] };
    }),
  );
  const meanings = all.filter((meaning): meaning is Meaning => !isRefusal(meaning));
  const [first] = meanings;
  if (first !== undefined) return first.choices.length === 0 ? first.parsed : askWhich(meanings);
  const refusals = all.filter(isRefusal);
  return refusals.find(({ code }) => code === "contains-credential") ?? refusals[0] ?? askWhich([]);
}

function listMeanings({ action, key, head: typedHead, tail }: VerbatimLine, parseHead: HeadParser) {
  const { head, wantsTerminal } = withoutKubectl(typedHead, action);
  const param = action.params[key];
  const text = decodeWithMarks(tail ?? "").replaceAll("\r\n", "\n");
  const readings = param === undefined || text.trim() === "" ? null : checkedReadings(text, param);
  return (readings ?? [null]).map((reading): Meaning | Refusal => {
    if (isRefusal(reading)) return reading;
    const value = reading === null ? null : param?.read(reading.text);
    if (isRefusal(value)) return value;
    const given = reading === null ? {} : { [key]: reading.text };
    const parsed = parseHead(`${head} ${escapedText(reading?.forBot ?? "")}`, given);
    if (isRefusal(parsed)) return parsed;
    return (
      (wantsTerminal ? checkNoTerminal(parsed, reading?.text) : null) ?? { parsed, choices: reading?.choices ?? [] }
    );
  });
}

function checkedReadings(marked: string, param: Param<unknown>): readonly (Reading | Refusal)[] {
  const typed = withoutMarks(marked).trim();
  const { text } = withoutCode(withPlainSpaces(typed));
  const mistake =
    checkNothingHidden([straighten(text)], noun(param)) ?? checkNoMarkup(marked) ?? checkCharacters(text, noun(param));
  return mistake === null ? listReadings(typed, param) : [mistake];
}

function checkNoMarkup(marked: string): Refusal | null {
  const found = findMarked(marked);
  if (found === null) return null;
  return refuse(
    "bad-value",
    `The text after the dashes has ${found}.`,
    "Slack does not send what you typed there. Put the text in backticks, or leave it out: a form opens for it.",
  );
}

/** Slack's limit for a button's value. */
const maxButtonLength = 2_000;

/** A command gets no button if it would come back altered: cut, or with a part redacted. */
export const fitsButton = (value: string): boolean => value.length <= maxButtonLength && redact(value) === value;

function askWhich(meanings: readonly Meaning[]): Refusal {
  const doubts = new Set(meanings.flatMap(({ choices }) => choices.map(({ doubt }) => doubt)));
  const labelled = meanings.map(({ parsed, choices }) => {
    const command = commandText(parsed.action, parsed.typed, { ...parsed, place: parsed });
    return [command, choices.map(({ label }) => label).join(" · ")] as const;
  });
  const offers = labelled.filter(([command], at) => labelled.findIndex(([other]) => other === command) === at);
  const choices = offers
    .map(([command, label]) => ({ label, command: escapedText(command) }))
    .filter(({ command }) => fitsButton(command));
  const lines = offers.flatMap(([command, label]) =>
    command.length <= maxSuggestionLength ? [`${label}: \`/ops ${command}\``] : [],
  );
  const inForm = "Not every reading fits a button. Leave out the dashes and the text: a form opens for it.";
  const hint = [...lines, ...(choices.length < offers.length ? [inForm] : [])].join("\n") || "Choose a reading.";
  const message = `Nothing was requested yet. ${[...doubts].join(" ")} What did you mean?`;
  return asOffer(refuse("bad-value", message, hint, choices));
}

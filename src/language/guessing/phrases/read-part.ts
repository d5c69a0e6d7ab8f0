// Reads one simple sentence of a longer one as a command.

import { isRefusal } from "../../../core/refusal.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import type { Parsed } from "../../../dispatch/resolve/parsed.ts";
import { parse } from "../../parse/parse.ts";
import { hasValidArgs } from "../../parse/positional-args.ts";
import { findTimes, type TimePhrase, withoutTimes } from "../../parse/times.ts";
import { tokenize } from "../../parse/tokens.ts";
import { translate } from "../../parse/tools/translate.ts";
import type { EndDate } from "../end-date.ts";
import { type PhraseContext, understand } from "./understand.ts";

export interface Command {
  readonly parsed: Parsed;
  readonly leftOut: readonly string[];
  /** An end that the command can't take, such as “until 06:00” or “for an hour”. */
  readonly end: string | null;
  /** True for every change, and for a read that was asked for. False for a remark such as “checkout is down”. */
  readonly isAsked: boolean;
}

export interface Part extends Command {
  /** The words that it was read from. */
  readonly said: string;
  /** The times and conditions that delay it. Empty if it is meant to run at once. */
  readonly waitsFor: readonly TimePhrase[];
  /** The date that the command's length stands for. */
  readonly endDate?: EndDate;
  /** The less likely commands, such as that for a workload of the same name. */
  readonly alternatives?: readonly Parsed[];
}

export function readPart(text: string, context: PhraseContext): Command | null {
  const ends = findTimes(text).filter(({ kind }) => kind === "end");
  const withEnds = readCommand(text, context);
  if (ends.length === 0 || (isChange(withEnds) && withEnds?.leftOut.length === 0)) return withEnds;
  // In “for 1h until the sale ends”, the command keeps its length.
  const open = ends.filter((end) => !/^for /i.test(end.text));
  const withLength =
    open.length > 0 && open.length < ends.length ? readCommand(withoutTimes(text, open), context) : null;
  if (isChange(withLength) && withLength?.leftOut.length === 0)
    return { ...withLength, end: open.map((end) => end.text).join(" ") };
  const withoutEnds = readCommand(withoutTimes(text, ends), context);
  if (withoutEnds === null || !isChange(withoutEnds)) return withEnds;
  const droppedEnds = ends.filter(
    ({ text: endText }) =>
      !isChange(withEnds) || withEnds?.leftOut.some((phrase) => endText.includes(phrase) || phrase.includes(endText)),
  );
  return droppedEnds.length === 0 ? withEnds : { ...withoutEnds, end: ends.map((end) => end.text).join(" ") };
}

export const isChange = (command: Command | null): boolean => command !== null && command.parsed.action.kind !== "read";

function readCommand(spaced: string, context: PhraseContext): Command | null {
  const text = spaced.replaceAll(/ +/g, " ").trim();
  const exact = parseExact(text, context);
  // Nobody puts flags or `KEY=VALUE` into a phrase that begins with a verb.
  if (exact !== null && /=|(?<!\S)--?[a-z]/i.test(text.replace(" --dry-run", ""))) return exact;
  const { commands, leftOut, isAsked, ifTypo } = understand(text, { ...context, isPart: true });
  const parsed = commands[0] === undefined ? null : parse(escapedText(commands[0]), context.verbs);
  const guessed =
    parsed === null || isRefusal(parsed) ? null : { parsed, leftOut: leftOut[0] ?? [], end: null, isAsked };
  const { target } = exact?.parsed.typed ?? {};
  const isNamed = target === undefined || /[/:]/.test(target) || context.names.some(({ name }) => name === target);
  const prefersExact =
    isChange(exact) && isNamed && ifTypo === null && (!isChange(guessed) || guessed?.leftOut.length !== 0);
  return prefersExact ? exact : guessed;
}

export function parseExact(text: string, { verbs, names }: PhraseContext): Command | null {
  const words = tokenize(text);
  const translated = isRefusal(words) ? null : translate(words, verbs);
  if (translated?.workload !== undefined) return null;
  // Another tool's line counts only if nothing of it is lost.
  if (translated !== null && (translated.note !== "" || translated.isInstead)) return null;
  const parsed = parse(escapedText(translated?.command ?? text), verbs);
  if (isRefusal(parsed) || !hasValidArgs(parsed.action, parsed.typed)) return null;
  const isExact = (word: string): boolean =>
    /[=/]|^for$|^\d+[smhd]$/.test(word) || names.some(({ name }) => name === word);
  // A verb that takes the rest of the line takes any words.
  const hasWords = Object.entries(parsed.typed).some(
    ([key, value]) => parsed.action.params[key]?.place === "rest" && value.split(" ").some((word) => !isExact(word)),
  );
  return hasWords || text.endsWith("?") ? null : { parsed, leftOut: [], end: null, isAsked: true };
}

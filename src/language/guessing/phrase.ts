// Replies to a phrase in ordinary English, and to the command line of another tool.

import { joinLines } from "../../core/hint.ts";
import type { Reply } from "../../core/ports/surface.ts";
import { asOffer, hintOf, isOffer, isRefusal, type Refusal, refuse, withHint } from "../../core/refusal.ts";
import { escapedText, orCommands } from "../../core/verbs/command-text.ts";
import type { CommandDeps, FailedCommand } from "../../dispatch/handling.ts";
import { isQuestion } from "../../dispatch/inexact-text.ts";
import { refusal } from "../../dispatch/refused.ts";
import { noSuchCluster } from "../../dispatch/resolve/not-found.ts";
import type { Verbs } from "../../dispatch/resolve/parsed.ts";
import { withoutCodeFormat } from "../parse/code-format.ts";
import { withEscapedValues } from "../parse/escape-values.ts";
import { wholeText } from "../parse/next-command.ts";
import { parse } from "../parse/parse.ts";
import { splitAtBecause } from "../parse/quoted.ts";
import { tokenize } from "../parse/tokens.ts";
import { findHelpCommand } from "../parse/tools/help.ts";
import { translate } from "../parse/tools/translate.ts";
import { replyForAppWorkload } from "./app-workload.ts";
import type { Suggestion } from "./candidates/nearest.ts";
import { rankWithEntries, rankWithNearest } from "./candidates/rank.ts";
import { replyToEdit } from "./edit-object.ts";
import { prefersPhrase } from "./is-meant.ts";
import { type Line, typedPhrase } from "./line.ts";
import { replyWithManifest } from "./manifests/reply.ts";
import { exactCommands } from "./names/exact-commands.ts";
import { type Asker, findAsker } from "./names/resolution.ts";
import { noMatch, type Understood, understand } from "./phrases/understand.ts";
import { type Guess, leftOutNote, offerNearest, quote, replyToGuess, toChoices } from "./reply.ts";
import { terminalNote } from "./terminal.ts";
import { checkHasTarget, refuseWish } from "./wish.ts";
import { withButton, withNote } from "./with-note.ts";

export async function replyToToolLine(commandDeps: CommandDeps, failed: FailedCommand): Promise<Reply | null> {
  const { verbs } = commandDeps.deps;
  const input = { ...failed.input, text: withEscapedValues(failed.input.text, verbs) };
  const words = tokenize(withoutCodeFormat(typedPhrase({ ...failed, input }), null));
  const [, topic] = /^([a-z][a-z -]*?) (?:--help|-h)$/.exec(typedPhrase(failed)) ?? [];
  if (topic !== undefined && verbs.has(topic))
    return replyToGuess({ ...failed, verbs, code: "unknown-flag" }, { commands: [`help ${topic}`], isSure: true });
  const help = findHelpCommand(typedPhrase(failed), verbs);
  if (help !== null)
    return replyToGuess({ ...failed, verbs, code: "unknown-flag" }, { commands: [help], isSure: true });
  const form = failed.code === null ? null : await replyWithManifest(commandDeps, failed);
  if (form !== null) return form;
  const edit = isRefusal(words) || failed.code === null ? null : await replyToEdit(commandDeps, failed, words);
  if (edit !== null) return edit;
  const translated =
    isRefusal(words) || failed.code === null ? null : translate(words, verbs, commandDeps.deps.clock.now());
  if (translated?.workload !== undefined)
    return replyForAppWorkload(commandDeps, failed, { ...translated, workload: translated.workload });
  if (translated === null || isSameLine(translated.command, failed, verbs)) return null;

  const { command, worksInTerminal, sideEffect } = translated;
  const terminal = worksInTerminal ? terminalNote(commandDeps.deps, failed.input.origin) : "";
  if (translated.isInstead) return withNote(refusal(offerNearest(translated)), terminal);

  const note = `${translated.note} ${terminal}`.trim();
  const asker = await findAsker(commandDeps, failed.input.origin);
  const reply = asker && (await replyWithResolvedGuess(asker, failed, { commands: [command], isSure: true, note }));
  return reply && sideEffect ? withButton(reply, sideEffect) : reply;
}

/** Returns null unless the phrase asks for one of the company's named queries or commands. */
export async function replyWithEntries(line: Line, failed: FailedCommand): Promise<Reply | null> {
  const guess = toGuess(await rankWithEntries(line, understand(line.text, line.known)));
  if (guess === null) return null;
  const note = formatLeftOut(guess.commands, guess.leftOut ?? []);
  return replyToGuess({ ...failed, verbs: line.known.verbs, code: failed.code ?? "bad-argument" }, { ...guess, note });
}

function toGuess(suggestions: readonly Suggestion[]): PhraseGuess | null {
  const [first, ...others] = suggestions.map(({ command }) => command);
  const leftOut = suggestions.map((suggestion) => suggestion.leftOut);
  return first === undefined ? null : { commands: [first, ...others], isSure: false, leftOut };
}

const missingNames =
  "Not all names could be read just now, so yours may be missing. Try again, or type the exact command.";

export async function replyToPhrase(line: Line, failed: FailedCommand): Promise<Reply | null> {
  const { text, known } = line;
  const understood = understandFamily(text, known.verbs) ?? understand(text, known);
  const reply = await replyToUnderstood(line, failed, understood);
  if (known.hasAllNames || understood.isExplained || reply?.kind !== "refusal" || !isOffer(reply.refusal)) return reply;
  return refusal(withHint(joinLines([missingNames, hintOf(reply.refusal)]), reply.refusal));
}

/** Returns null where the parser's own refusal says more. */
function replyToUnknown(line: Line, failed: FailedCommand): Reply | null {
  const { parsed } = failed;
  const hasNoHint = isRefusal(parsed) && parsed.cause === "no-similar-verb";
  if (!hasNoHint || !/ |^(?:thanks|thx|ok|okay|cool|nvm|yes|no)\W*$/i.test(line.text)) return null;
  const commands = rankWithNearest(line, noMatch).map(({ command }) => command);
  const nearest = commands.length === 0 ? "" : `The nearest is ${orCommands(commands)}\n`;
  const hint = `${nearest}To search the commands: \`/ops help WORD\``;
  const choices = commands.length === 0 ? undefined : toChoices(commands);
  return refusal(asOffer(refuse("no-such-verb", "I didn't understand that.", hint, choices)));
}

async function replyToUnderstood(line: Line, failed: FailedCommand, understood: Understood): Promise<Reply | null> {
  const { asker, text } = line;
  const { verbs } = line.known;
  const { parsed, code } = failed;
  const { commands, isSure, ifTypo, leftOut } = understood;
  const [first] = commands;
  if (ifTypo !== null) return isRefusal(parsed) ? refusal(refuseTypo(ifTypo, failed)) : null;
  const unmet = understood.wish && refuseWish(understood.wish, failed);
  if (unmet) return refusal(unmet);
  if (first === undefined) return replyToUnknown(line, failed);
  const meant = parse(escapedText(first), verbs);
  if (isRefusal(meant)) return null;
  if (isSameLine(first, failed, verbs))
    return code === null && isQuestion(text)
      ? replyWithResolvedGuess(asker, failed, { commands: [first], isSure: true, leftOut })
      : null;
  const usesPhrase = isRefusal(parsed)
    ? code === "no-such-verb" || understood.cues.length > 0
    : prefersPhrase({ text, typed: parsed, meant, isRefused: code !== null }, understood);
  if (!usesPhrase) return null;
  const noTarget = checkHasTarget(meant, asker.context, failed);
  if (noTarget !== null) return refusal(noTarget);
  // Whoever typed the verb has chosen it, and is told why if the policy refuses it.
  const isChosen = commands.length === 1 && !isRefusal(parsed) && parsed.action === meant.action && !isQuestion(text);
  const guess: PhraseGuess | null =
    isSure || isChosen ? { commands: [first], isSure, leftOut } : toGuess(rankWithNearest(line, understood));
  if (guess === null) return replyToUnknown(line, failed);
  return replyWithResolvedGuess(asker, failed, { ...guess, note: noVoteNote(text, meant.action.name) });
}

/** Words never cast a vote. Whoever tried must not take the request that is shown for a confirmation. */
function noVoteNote(text: string, verb: string): string {
  if (verb !== "request" && verb !== "approvals") return "";
  const [said = ""] = splitAtBecause(text);
  if (isQuestion(said) || /\bwho\b/i.test(said)) return "";

  const how = "a vote takes the form that the request's button opens.";
  if (/\b(?:deny|reject|decline)\b/i.test(said)) return `Nothing was denied: ${how}`;
  return /\b(?:approve|lgtm|sign off)\b/i.test(said) ? `Nothing was approved: ${how}` : "";
}

/** Answers a question as the parser read it, and lists the words that it ignored. */
export async function replyToQuestion(
  commandDeps: CommandDeps,
  failed: FailedCommand,
  leftOut: readonly string[],
): Promise<Reply | null> {
  const asker = await findAsker(commandDeps, failed.input.origin);
  if (asker === null || isRefusal(failed.parsed)) return null;
  return replyWithResolvedGuess(asker, failed, {
    commands: [wholeText(failed.parsed)],
    isSure: true,
    leftOut: [leftOut],
  });
}

/** A match by similar spelling gets no button: the person must type the change. */
const refuseTypo = (command: string, { code }: FailedCommand): Refusal =>
  refuse(
    code ?? "bad-argument",
    "I didn't understand that, so nothing was requested.",
    `If it has a typo, type \`/ops ${command}\``,
  );

function isSameLine(command: string, { parsed }: FailedCommand, verbs: Verbs): boolean {
  const meant = parse(escapedText(command), verbs);
  return isRefusal(meant) || (!isRefusal(parsed) && wholeText(meant) === wholeText(parsed));
}

/** `helm` alone lists the verbs that begin with it. */
function understandFamily(text: string, verbs: Verbs): Understood | null {
  const word = text.toLowerCase().replace(/ (?:help|--help|-h)$/, "");
  const family = [...verbs.keys()].filter((name) => name.startsWith(`${word} `));
  return family.length < 2 ? null : { ...noMatch, commands: [`help ${word}`], isSure: true, isExplained: true };
}

interface PhraseGuess extends Guess {
  /** The words that each command leaves out. */
  readonly leftOut?: Understood["leftOut"];
}

/** Commands that leave out different words each get a sentence. */
function formatLeftOut(commands: readonly (string | undefined)[], leftOut: Understood["leftOut"]): string {
  const entries = commands.flatMap((command, index) =>
    command === undefined ? [] : [{ command, said: leftOut[index] ?? [] }],
  );
  if (new Set(entries.map(({ said }) => said.join())).size === 1) return leftOutNote(entries[0]?.said ?? []);
  return entries
    .flatMap(({ command, said }) => (said.length === 0 ? [] : `\`/ops ${command}\` leaves out ${quote(said)}.`))
    .join("\n");
}

/** A word such as “stage” stays in the command even if no cluster has that name. It must not reach a button. */
function checkClusterExists({ handling: { deps } }: Asker, command: string): Refusal | null {
  const parsed = parse(escapedText(command), deps.verbs);
  if (isRefusal(parsed) || parsed.action.kind === "read" || parsed.cluster === null) return null;
  return deps.clusters.get(parsed.cluster) === null ? noSuchCluster(parsed.cluster, deps.clusters.all()) : null;
}

/** The resolver chooses each command's verb by the kind of its target, so that a button is what really runs. */
async function replyWithResolvedGuess(asker: Asker, failed: FailedCommand, guess: PhraseGuess): Promise<Reply | null> {
  const { verbs } = asker.handling.deps;
  const candidates = guess.commands.slice(0, guess.isSure ? 1 : 3);
  const readings = await Promise.all(
    candidates.map((command) => exactCommands(asker, escapedText(command), "for-button")),
  );
  const [best] = readings;
  if (isRefusal(best)) return failed.refused(best);
  const [first, ...others] = new Set(
    readings.flatMap((reading, index) => (isRefusal(reading) ? [] : (reading?.commands ?? candidates[index] ?? []))),
  );
  if (first === undefined) return null;
  const noCluster = checkClusterExists(asker, first);
  if (noCluster !== null) return failed.refused(noCluster);
  const shown = readings.map((reading, index) =>
    isRefusal(reading) ? undefined : (reading?.commands[0] ?? candidates[index]),
  );
  const note = [formatLeftOut(shown, guess.leftOut ?? []), guess.note, best?.note].filter((text) => text).join(" ");
  const isSure = guess.isSure && best?.isSure !== false;
  return replyToGuess(
    { ...failed, verbs, code: failed.code ?? "bad-argument" },
    { commands: [first, ...others], isSure, note },
  );
}

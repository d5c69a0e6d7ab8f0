// Parses a command's text into its verb and the text typed for each parameter.

import type { Refusal } from "../../core/refusal.ts";
import { isRefusal, refuse } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import { orCommands } from "../../core/verbs/command-text.ts";
import { reasonAfter } from "../../core/verbs/reason.ts";
import { shownVerbWords, verbNamed } from "../../core/verbs/verb-aliases.ts";
import { asTypedParam, splitFlagsFromText } from "./as-typed.ts";
import { commandText } from "./command-text.ts";
import { fromDataosCtl } from "./dataos-ctl.ts";
import { habitOf } from "./habits.ts";
import { splitLastWord } from "./last-word.ts";
import type { Parsed, Verbs } from "./parsed.ts";
import { assignPositionalArgs, hasValidArgs } from "./positional-args.ts";
import { proseParam, splitFlagsFromProse, withBareFlag } from "./prose.ts";
import { questionAsCommand } from "./question.ts";
import { readFlags } from "./read-flags.ts";
import { checkRepeatedFlags } from "./repeated-flag.ts";
import { withRunbook } from "./run-shorthand.ts";
import { plainText, tokenize } from "./tokens.ts";

export function parse(slackText: string, verbs: Verbs): Parsed | Refusal {
  const text = plainText(slackText);
  const asTyped = parseAsTyped(text, verbs);
  if (asTyped !== null) return asTyped;
  const words = tokenize(text);
  if (isRefusal(words)) return words;
  const said = fromDataosCtl(withoutProgram(words));
  if (isRefusal(said)) return said;
  const found = findVerb(withRunbook(questionAsCommand(said)), verbs);
  if (isRefusal(found)) return found;
  return parseArguments(found.action, found.rest);
}

/** Returns null for a verb that takes neither prose nor text in another language. */
function parseAsTyped(text: string, verbs: Verbs): Parsed | Refusal | null {
  const found = findVerb(withoutProgram(text.split(" ")), verbs);
  const prose = isRefusal(found) ? null : proseParam(found.action);
  if (!isRefusal(found) && prose !== null) {
    const apart = splitFlagsFromProse(found.action, found.rest);
    const read = parseArguments(found.action, apart.flags);
    return isRefusal(read) || apart.text === "" ? read : { ...read, typed: { ...read.typed, [prose]: apart.text } };
  }
  const key = isRefusal(found) ? null : asTypedParam(found.action);
  if (isRefusal(found) || key === null) return null;
  const { flags, text: said } = splitFlagsFromText(found.action, found.rest.join(" "));
  const parsed = parseArguments(found.action, flags);
  if (isRefusal(parsed) || said === "") return parsed;
  return { ...parsed, typed: { ...parsed.typed, ...splitLastWord(found.action, key, said) } };
}

/**
 * What stands before the verb where a command is copied from: a prompt, the slash command within a mention, kubectl. Nothing at all
 * is `help`.
 */
function withoutProgram(words: readonly string[]): readonly string[] {
  const rest = /^(\$|\/[a-z0-9_-]+)$/i.test(words[0] ?? "") ? words.slice(1) : words;
  if (rest.length < words.length) return withoutProgram(rest);
  const isProgram = rest.length > 1 && ["kubectl", "k"].includes((rest[0] ?? "").toLowerCase());
  if (isProgram) return rest.slice(1);
  const [first = "help", ...others] = rest;
  return [verbNamed(first.toLowerCase()), ...others];
}

/** Nobody who asks “what …” means `halt`, and its button would stop all changes. */
const questionKeywords: readonly string[] = ["what", "how", "when", "where", "which"];

function findVerb(words: readonly string[], verbs: Verbs): { action: AnyAction; rest: readonly string[] } | Refusal {
  const first = (words[0] ?? "").toLowerCase();
  for (const length of [3, 2, 1]) {
    const text = words.slice(0, length).join(" ").toLowerCase();
    const action = verbCalled(text, verbs);
    if (action === undefined || isFollowUpText(action, words.slice(length))) continue;
    const system = action.asks?.find((name) => text === `${name} ${action.name}`);
    return {
      action,
      rest: [...(system === undefined ? [] : [`--system=${system}`]), ...withBareFlag(action, words.slice(length))],
    };
  }
  const habit = habitOf(words);
  if (habit !== null) {
    const said = habit.command.split(" ");
    const length = verbs.has(said.slice(0, 2).join(" ")) ? 2 : 1;
    const [verb, others] = [said.slice(0, length).join(" "), said.slice(length)];
    const action = verbs.get(verb);
    if (action !== undefined && !takes(action, others))
      return refuse(
        "no-such-verb",
        `There is no command “${habit.typed}”.`,
        `Did you mean ${verb}? Usage: \`/ops help ${verb}\``,
      );
    return refuse(
      "no-such-verb",
      `There is no command “${habit.typed}”. ${habit.why}`.trim(),
      `Type \`/ops ${habit.command}\``,
      habit.isWhole ? [{ label: habit.command, command: habit.command }] : undefined,
    );
  }
  const near = questionKeywords.includes(first) ? [] : nearest(first, shownVerbWords(verbs.keys()));
  const choices = near.map((verb) => ({ label: verb, command: [verb, ...words.slice(1)].join(" ") }));
  return refuse("no-such-verb", `Unknown command “${first}”.`, meant(near, { verbs, rest: words.slice(1) }), choices);
}

/** `followup assign an owner to each alert` names no follow-up, so it adds one. */
function isFollowUpText({ name }: AnyAction, rest: readonly string[]): boolean {
  const words = rest.filter((word) => word !== "");
  return name.startsWith("followup ") && words.length > 1 && !words.some((word) => /^(@|(inc-?)?\d)/i.test(word));
}

/** A word in capitals stands for whatever is right there. */
function takes(action: AnyAction, words: readonly string[]): boolean {
  const read = isRefusal(tokenize(words.join(" "))) ? null : parseArguments(action, words);
  if (read === null || isRefusal(read)) return false;
  const params = Object.entries(action.params).filter(([key]) => !/^[A-Z=]+$/.test(read.typed[key] ?? ""));
  return hasValidArgs({ ...action, params: Object.fromEntries(params) }, read.typed);
}

/** The whole commands, where what follows the verb is right for them. */
function meant(near: readonly string[], { verbs, rest }: { verbs: Verbs; rest: readonly string[] }): string {
  const [first] = near;
  if (first === undefined) return "List of commands: `/ops help`";
  const commands = near.flatMap((verb) => {
    const action = verbs.get(verbNamed(verb));
    const said = action === undefined ? null : parseArguments(action, rest);
    if (said === null || isRefusal(said) || !hasValidArgs(said.action, said.typed)) return [];
    const text = commandText(said.action, said.typed, { ...said, place: said });
    // What holds a quote of its own can't be typed again as it is.
    return isRefusal(tokenize(text)) ? [] : [text];
  });
  return commands.length > 0
    ? `Did you mean ${orCommands(commands)}?`
    : `Did you mean ${near.join(" or ")}? Usage: \`/ops help ${first}\``;
}

/** `SYSTEM VERB` is the system's verb also where that has the short word. */
function verbCalled(text: string, verbs: Verbs): AnyAction | undefined {
  const space = text.indexOf(" ");
  const short = space === -1 ? undefined : verbs.get(text.slice(space + 1));
  const system = text.slice(0, space);
  return verbs.get(text) ?? (short?.system === system || short?.asks?.includes(system) === true ? short : undefined);
}

/** What follows `because` is the reason, but a flag of the verb is a flag wherever it stands: nobody's --dry-run is lost. */
function parseArguments(action: AnyAction, words: readonly string[]): Parsed | Refusal {
  const because = action.kind === "change" ? words.findIndex((word) => word.toLowerCase() === "because") : -1;
  const flags = readFlags(action, because === -1 ? words : words.slice(0, because), "strict");
  if (isRefusal(flags)) return flags;
  const after = readFlags(action, because === -1 ? [] : words.slice(because + 1), "known-only", flags);
  if (isRefusal(after)) return after;
  const { common } = after;
  const place = { cluster: common.get("cluster") ?? null, namespace: common.get("namespace") ?? null };
  const placed = assignPositionalArgs(action, after.typed, { words: flags.words, place });
  if (isRefusal(placed)) return placed;
  const reasons = [common.get("reason") ?? "", reasonAfter(after.words.join(" "))].filter((one) => one !== "");
  const parsed = {
    action,
    typed: placed,
    reason: reasons.length > 0 ? [...new Set(reasons)].join("; ") : (common.get("reason") ?? null),
    dryRun: common.has("dry-run"),
    share: common.has("share"),
    ...place,
  };
  return checkRepeatedFlags(parsed, after.repeated) ?? parsed;
}

// Splits the command line of another tool into its words and flags, and defines how such lines are translated.
import type { HintPart } from "../../../core/hint.ts";
import type { Choice } from "../../../core/refusal.ts";
import { hasUnclosedQuote } from "../../../dispatch/resolve/command-text.ts";
// A translation never lists what it drops: `account.ts` finds that, and the answer names it.

/** The name without dashes, and the value, or null for a switch. */
export type Flag = readonly [name: string, value: string | null];

export interface Line {
  /** The last of the words that the translation begins with, in lower case. */
  readonly verb: string;
  /** The words after it. Those with a space are in quotes. */
  readonly words: readonly string[];
  readonly flags: readonly Flag[];
  /** What follows the command, from `--` or an operator of the shell. */
  readonly rest: string;
  /** It begins with the tool's name. Otherwise it may be a command of the bot. */
  readonly namesTool?: boolean | undefined;
  /** When it was sent, if the caller has a clock. */
  readonly now?: number | undefined;
}

/**
 * The words to type here, in which `{}` is the flag's value. A function returns them for a value: "" if the command
 * does that anyway, and null if it can't.
 */
export type FlagRule =
  string | ((value: string) => string | null) | { readonly kind: "implied" | "harmless" | "waiting" };

type FlagRules = Readonly<Record<string, FlagRule>>;

/** "" fits anything. */
export type WorkloadFilter = Readonly<Record<"group" | "kind" | "namespace" | "name", string>>;

/** The note stands above its button. */
export type SideEffect = Choice & { readonly note: string };

export interface Translation {
  /** The words that the line begins with. Choices have `|` between them. */
  readonly typed: string;
  /** `{1}` is the first word after those, `{*}` all of them. A function is pure, and returns null if the line does not fit. */
  readonly command: string | ((line: Line) => string | null);
  /** A flag needs no rule if the bot's verb has one of the same name, or if `command` reads it. */
  readonly flags?: FlagRules;
  /** Flags that take a value here, beside the tool's. */
  readonly valueFlags?: string;
  /** Those of the tool's `valueFlags` that take none here. */
  readonly switches?: string;
  /** The indexes of words without which the change is the same. They are still named as left out. */
  readonly harmlessWords?: readonly number[];
  /** The indexes of words without which it may be another change. Like an unknown flag, they leave only a dry run. */
  readonly doubtfulWords?: readonly number[];
  /** Describes what the command does differently. */
  readonly note?: string | ((line: Line) => string);
  /** A terminal prints the note and goes on. After any other note, it only offers the command. */
  readonly isRemark?: true;
  /** The command's target is an app, and stands for the one of its workloads that fits this. Pure. */
  readonly workload?: (line: Line) => WorkloadFilter;
  /** The bot can't do this. The sentence says so, and the command is the nearest thing. */
  readonly instead?: string;
  /** Follows `instead`. */
  readonly advice?: HintPart;
  /** `instead` is the answer whatever values the line has, so nobody is asked to fill one in. */
  readonly isFinal?: true;
  /** The read leaves out a change that the line also asks for. That gets a button, in the same cluster and namespace. */
  readonly sideEffect?: (line: Line) => SideEffect | null;
}

export interface Tool {
  readonly names: readonly string[];
  /** Its flags that take a value, with spaces between. */
  readonly valueFlags: string;
  readonly flags: FlagRules;
  /** The first that fits is taken. */
  readonly translations: readonly Translation[];
}

/** Of a flag that is given twice, the last counts, as in the tools. */
export const flagValue = ({ flags }: Line, ...names: string[]): string | null | undefined =>
  flags.findLast(([name]) => names.includes(name))?.[1];

const withRule = (names: string, rule: FlagRule): FlagRules =>
  Object.fromEntries(names.split(" ").map((name) => [name, rule]));

/** Switches that ask for what the command does anyway. With a value other than `true`, they are left out. */
export const implied = (names: string): FlagRules => withRule(names, { kind: "implied" });

/** Flags without which a change is the same, such as those for waiting. They are still named as left out. */
export const harmless = (names: string): FlagRules => withRule(names, { kind: "harmless" });

/** Switches for waiting, where the bot always waits: implied if on, and harmless if off. */
export const waiting = (names: string): FlagRules => withRule(names, { kind: "waiting" });

/** Switches for what the command never does. With a value other than `false`, they are left out. */
export const alwaysOff = (names: string): FlagRules => withRule(names, (value) => (value === "false" ? "" : null));

/** The tools suspend for good, and the bot for a time. */
export function suspensionNote(line: Line): string {
  if (flagValue(line, "for")) return "The suspension ends by itself after that time.";
  return "The suspension ends by itself after 1h. For longer, up to 7d, add “--for 8h” to your line.";
}

/** Spells a word so that the parser reads it as one. */
export function quoted(word: string): string {
  if (!word.includes(" ") && !hasUnclosedQuote(word)) return word;
  return word.includes('"') ? `'${word}'` : `"${word}"`;
}

/** With those that every command of the bot takes. Otherwise their value would be a spare word, and the line would not fit. */
const valueFlagsOf = (names: string): Set<string> => new Set(["cluster", "namespace", "reason", ...names.split(/\s+/)]);

/** Returns null unless the line begins with the translation's words. */
export function readLine(all: readonly string[], tool: Tool, translation: Translation): Line | null {
  const start = translation.typed.split(" ").map((choices) => choices.split("|"));
  if (!all.some((word) => start[0]?.includes(word.toLowerCase()))) return null;
  const takesValue = valueFlagsOf(`${tool.valueFlags} ${translation.valueFlags ?? ""}`);
  for (const name of translation.switches?.split(" ") ?? []) takesValue.delete(name);
  const end = all.findIndex((word) => /^(?:--|\|\|?|&&?|;|<|[\d&]?>.*)$/.test(word));
  const { words, flags } = splitFlags(end === -1 ? all : all.slice(0, end), takesValue);
  if (!start.every((choices, at) => choices.includes(words[at]?.toLowerCase() ?? ""))) return null;
  return {
    verb: words[start.length - 1]?.toLowerCase() ?? "",
    words: words.slice(start.length).map(quoted),
    flags,
    rest: end === -1 ? "" : all.slice(end).join(" "),
  };
}

export const firstWord = (all: readonly string[], { valueFlags }: Tool): string =>
  splitFlags(all, valueFlagsOf(valueFlags)).words[0]?.toLowerCase() ?? "";

function splitFlags(all: readonly string[], takesValue: ReadonlySet<string>): Pick<Line, "words" | "flags"> {
  const left = [...all];
  const words: string[] = [];
  const flags: Flag[] = [];
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    const [, long, short, joined] = /^(?:--([a-z][^=]*)|-([A-Za-z]))(?:=?((?<==).*|.+))?$/s.exec(word) ?? [];
    const name = long ?? short;
    if (name === undefined) words.push(word);
    else if (takesValue.has(name)) flags.push([name, joined ?? left.shift() ?? ""]);
    else if (short === undefined || joined === undefined || word[2] === "=") flags.push([name, joined ?? null]);
    else {
      flags.push([name, null]);
      left.unshift(`-${joined}`);
    }
  }
  return { words, flags };
}

/** The command without the flags that rules add. Returns null if the line does not fit. */
export function formatCommand({ command }: Translation, line: Line): string | null {
  const text = typeof command === "string" ? fillSlots(command, line) : command(line);
  return text?.replaceAll(/("[^"]*"|'[^']*')| +/g, (_, inQuotes?: string) => inQuotes ?? " ").trim() ?? null;
}

function fillSlots(command: string, { verb, words }: Line): string | null {
  // Several names are read as several commands, elsewhere.
  if (command.includes("{1}") && words.length > 1) return null;
  return command.replaceAll(/\{.\}/g, (slot) => (slot === "{0}" ? verb : words.join(" ")));
}

// Accounts for every word and flag of a translated line: it is used, or named as left out.
// A word counts as used only if the command would be another without it, so a translation can't forget one.

import { isDeepStrictEqual } from "node:util";
import type { AnyAction } from "../../../core/verbs/action.ts";
import { flagName } from "../../../dispatch/resolve/command-text.ts";
import { commonFlags } from "../usage.ts";
import { type Flag, type FlagRule, formatCommand, type Line, quoted, type Tool, type Translation } from "./line.ts";

export interface Match {
  readonly tool: Tool;
  readonly translation: Translation;
  readonly line: Line;
  readonly command: string;
  readonly action: AnyAction;
}

export interface LeftOut {
  /** Without a harmless word or flag, a change is the same. */
  readonly kind: "word" | "flag" | "harmless";
  readonly text: string;
}

export interface Account {
  /** The bot's flags, to type after the command. */
  readonly flags: readonly string[];
  readonly leftOut: readonly LeftOut[];
}

export function accountFor(match: Match): Account {
  const { words, flags, rest } = match.line;
  const outcomes = flags.map((flag) => translateFlag(match, flag));
  return {
    flags: outcomes.filter((outcome) => typeof outcome === "string").filter((text) => text !== ""),
    leftOut: [
      ...words.flatMap((word, at) => findUnusedParts(match, word, at)),
      ...outcomes.filter((outcome) => typeof outcome !== "string"),
      ...(rest === "" ? [] : [{ kind: "flag", text: rest } as const]),
    ],
  };
}

function isSameWith({ translation, line, command }: Match, other: Partial<Line>): boolean {
  const changed = { ...line, ...other };
  const isSameWorkload = isDeepStrictEqual(translation.workload?.(changed), translation.workload?.(line));
  return isSameWorkload && formatCommand(translation, changed) === command;
}

/** Stands in for a word. No table has it, and no name. */
const otherWord = "\u0000";
/** Each item costs one more translation. A longer list is a value, and counts as one word. */
const maxListItems = 30;

/** The items of a list such as `deploy,sts` that make no difference. */
function findUnusedItems(list: string, isSame: (other: string) => boolean): readonly string[] {
  const split = list.split(",");
  const items = split.length > maxListItems ? [list] : split;
  // The second try keeps the item's shape, because a slash alone may decide how the line is read.
  return items.filter((item, at) =>
    [otherWord, item + otherWord].some((other) => isSame(items.with(at, other).join(","))),
  );
}

function findUnusedParts(match: Match, word: string, at: number): readonly LeftOut[] {
  const unused = findUnusedItems(word, (other) => isSameWith(match, { words: match.line.words.with(at, other) }));
  if (unused.length === 0) return [];
  const { harmlessWords = [], doubtfulWords = [] } = match.translation;
  if (doubtfulWords.includes(at)) return [{ kind: "flag", text: word }];
  return [{ kind: harmlessWords.includes(at) ? "harmless" : "word", text: unused.join(",") }];
}

/** Returns the words to add to the command, which are none if it has the flag's meaning already. */
function translateFlag(match: Match, flag: Flag): string | LeftOut {
  const [name, value] = flag;
  const rules = { ...match.tool.flags, ...match.translation.flags };
  const rule = Object.hasOwn(rules, name) ? rules[name] : undefined;
  const kind = typeof rule === "object" && rule.kind !== "implied" ? "harmless" : "flag";
  const { flags } = match.line;
  const isRead = !isSameWith(match, { flags: flags.filter((other) => other !== flag) });
  const ours = spellFlag(match.action, flag, rule);
  if (ours !== null) return isRead && match.command.split(/[ =]/).includes(ours.split(" ")[0] ?? "") ? "" : ours;
  if (typeof rule === "object" && rule.kind !== "harmless" && isOn(value)) return "";
  if (!isRead) return { kind, text: asTyped(flag) };
  const isSame = (other: string) => isSameWith(match, { flags: flags.with(flags.indexOf(flag), [name, other]) });
  const unused = isOn(value) ? [] : findUnusedItems(value ?? "", isSame);
  return unused.length === 0 ? "" : { kind, text: asTyped([name, unused.join(",")]) };
}

const isOn = (value: string | null): boolean => value === null || value === "true";

function asTyped([name, value]: Flag): string {
  const [dashes, joint] = name.length === 1 ? ["-", " "] : ["--", "="];
  return `${dashes}${name}${value === null ? "" : joint + value}`;
}

/** Returns null if the verb has no flag for it. */
function spellFlag(action: AnyAction, [name, value]: Flag, rule: FlagRule | undefined): string | null {
  const known = flagsOf(action);
  const long = name === "o" ? "output" : name;
  const sameName = name === "n" ? "-n {}" : `--${long}${known.get(long) === "value" ? " {}" : ""}`;
  const words = typeof rule === "function" ? rule(value ?? "") : typeof rule === "string" ? rule : sameName;
  if (words === null || (words.startsWith("--") && !known.has(words.slice(2).split(/[ =]/)[0] ?? ""))) return null;
  if (typeof rule === "function") return words;
  if (words.includes("{}")) return value === null ? null : words.replace("{}", () => quoted(value) || '""');
  // Any other value, such as `none`, is left out. That keeps the change a dry run, and the answer says so.
  if (name === "dry-run") return isOn(value) || value === "client" || value === "server" ? words : null;
  if (words !== "" && isOn(value)) return words;
  return words !== "" && value === "false" ? "" : null;
}

export function flagsOf({ params, kind }: AnyAction): ReadonlyMap<string, "value" | "switch"> {
  const own = Object.entries(params).filter(([, { place }]) => place === "flag" || place === "switch");
  return new Map([
    ["cluster", "value"],
    ["namespace", "value"],
    ...commonFlags[kind].map(({ name, usage }) => [name, usage === "" ? "switch" : "value"] as const),
    ...own.map(([key, { place }]) => [flagName(key), place === "flag" ? "value" : "switch"] as const),
  ]);
}

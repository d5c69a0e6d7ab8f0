// Takes the options of `countersign ops` and the reason out of its arguments. All other words are the bot's.

import { takeOption, takeSwitch, UsageError } from "../args.ts";

export interface Options {
  readonly words: readonly string[];
  readonly reason: string | null;
  readonly waits: boolean;
  readonly isJson: boolean;
  readonly bot: string | undefined;
}

/** What follows `--` is a command for a pod, or SQL, and stays as it is. */
export function splitAtDashes(words: readonly string[]): readonly [readonly string[], readonly string[]] {
  const at = words.includes("--") ? words.indexOf("--") : words.length;
  return [words.slice(0, at), words.slice(at)];
}

export const wantsJson = (argv: readonly string[]): boolean => splitAtDashes(argv)[0].includes("--json");

/** Throws `UsageError`. */
export function readOptions(argv: readonly string[]): Options {
  const [own, tail] = splitAtDashes(argv);
  const flagged = takeReasonFlags(own);
  const bot = takeOption(flagged.rest, "--bot");
  const spoken = takeBecause(bot.rest);
  const noWait = takeSwitch(takeSwitch(spoken.rest, "--json").rest, "--no-wait");
  if (noWait.rest.length === 0) throw new UsageError("Name a command. To list them: countersign ops help");

  const reason = [...flagged.reasons, spoken.reason]
    .map((text) => text.trim())
    .filter(Boolean)
    .join("; ");
  return {
    words: [...noWait.rest, ...tail],
    reason: reason || null,
    waits: !noWait.on,
    isJson: wantsJson(argv),
    bot: bot.value,
  };
}

function takeReasonFlags(words: readonly string[]): { reasons: readonly string[]; rest: readonly string[] } {
  const reasons: string[] = [];
  const rest: string[] = [];
  const left = [...words];
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    if (word.startsWith("--reason=")) reasons.push(word.slice("--reason=".length));
    else if (word !== "--reason") rest.push(word);
    else if (left.length === 0) throw new UsageError("--reason needs a value.");
    else reasons.push(left.shift() ?? "");
  }
  return { reasons, rest };
}

/** The reason ends at the next flag, so that a `-n` or a `--dry-run` after it is never taken for prose. */
function takeBecause(words: readonly string[]): { reason: string; rest: readonly string[] } {
  const start = words.findIndex((word, at) => /^because(?:\s|$)/i.test(word) && words[at - 1] !== "--grep");
  if (start === -1) return { reason: "", rest: words };

  const flag = words.findIndex((word, at) => at > start && /^--?[A-Za-z]\S*$|^--?[\w-]+=/.test(word));
  const end = flag === -1 ? words.length : flag;
  const reason = words
    .slice(start, end)
    .join(" ")
    .replace(/^because(?:\s+of\b)?/i, "");
  return { reason, rest: words.toSpliced(start, end - start) };
}

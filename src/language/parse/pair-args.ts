// Takes the KEY=VALUE words out of a command before its flags are read, so that no value becomes a flag or a target.

import { usagePart } from "../../core/hint.ts";
import { hintOf, isRefusal, type Refusal, refuse, refuseValue, withHint } from "../../core/refusal.ts";
import { checkNoSecretValues } from "../../core/secrets/secret-values.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import {
  checkKeyValues,
  formatKeyValues,
  type KeyValue,
  refuseStrayWord,
  withPrefix,
} from "../../core/verbs/key-values.ts";
import { unescapeValue } from "../../core/verbs/value-quoting.ts";
import { keyValuesParam } from "../../dispatch/resolve/command-text.ts";
import type { Parsed } from "../../dispatch/resolve/parsed.ts";
import { flagTakesValue } from "./as-typed.ts";
import { readFlags } from "./read-flags.ts";
import { readSpokenDuration } from "./spoken-time.ts";

/** kubectl's `-e A=b`, `-eA=b` and `--env=A=b`, up to the pair. */
export const envFlag = /^(?:--env(?:=|$)|-e(?:=|$|(?=[\w.]+=)))/;

/** Whether the next word belongs to this flag or keyword. */
export const takesNextWord = (action: AnyAction, word: string): boolean =>
  word.startsWith("-")
    ? flagTakesValue(action, word)
    : Object.values(action.params).some(({ after }) => after === word.toLowerCase());

interface Split {
  readonly pairs: readonly KeyValue[];
  readonly others: readonly string[];
}

/** `words` end before the reason. */
export function takePairs(action: AnyAction, words: readonly string[]): Split | Refusal {
  if (keyValuesParam(action) === null) return { pairs: [], others: words };
  const pairs: KeyValue[] = [];
  const others: string[] = [];
  let last: KeyValue | undefined;
  for (let at = 0; at < words.length; at += 1) {
    const word = words[at] ?? "";
    // kubectl overwrites anyway.
    if (/^(?:-e|--env|--overwrite(?:=true)?)$/.test(word)) continue;
    const pair = toPair(word.replace(envFlag, ""));
    if (pair !== null) {
      pairs.push(pair);
      // The target may follow a flag, and never a bare pair: it could be the value's second word.
      if (!envFlag.test(word) && !envFlag.test(words[at - 1] ?? "")) last = pair;
    } else if (takesNextWord(action, word) && at + 1 < words.length) {
      others.push(word, words[at + 1] ?? "");
      at += 1;
    } else if (last === undefined || word.startsWith("-") || isUnknownFlag(action, words[at - 1] ?? ""))
      others.push(word);
    else return refuseSpokenDuration(last, words, at) ?? refuseStrayWord(last, word);
  }
  return { pairs, others };
}

/** The word after a mistyped flag is its value, and the flag's refusal offers the right spelling. */
function isUnknownFlag(action: AnyAction, word: string): boolean {
  const alone = word.startsWith("--") ? readFlags(action, [word], "strict") : null;
  return alone !== null && isRefusal(alone) && alone.code === "unknown-flag";
}

/** `NOTE=closed for an hour` may be a time or a sentence. `at` is the second word after `for`. */
function refuseSpokenDuration({ key }: KeyValue, words: readonly string[], at: number): Refusal | null {
  const spoken = words[at - 2]?.toLowerCase() === "for" ? readSpokenDuration(words.slice(at - 1)) : null;
  if (spoken === null || spoken.length < 2) return null;
  const hint = `For a time, write “for ${spoken.value}”. For the value, use quotes: ${key}='two words'.`;
  return refuse("bad-value", `The words after ${key} may be a time, or a part of its value.`, hint);
}

function toPair(word: string): KeyValue | null {
  const [, key, value] = /^([\w.][\w.-]*)(?:=(.*)|-)$/s.exec(word) ?? [];
  if (key === undefined) return null;
  const [, escaped] = /^\$'(.*)'$/s.exec(value ?? "") ?? [];
  return { key, value: (escaped === undefined ? null : unescapeValue(escaped)) ?? value ?? null };
}

/**
 * Adds the pairs in the one spelling that is stored. They are checked here already, because a parsed command is recorded
 * and offered in buttons, whatever refuses it later.
 */
export function withPairs(
  action: AnyAction,
  typed: Parsed["typed"],
  { pairs, others }: Split,
): Parsed["typed"] | Refusal {
  const key = keyValuesParam(action);
  if (key === null) return typed;
  // With `--prefix`, a key may become the name of a secret.
  const problem = checkKeyValues(pairs) ?? (typed.prefix ? checkNoSecretValues(withPrefix(pairs, typed.prefix)) : null);
  if (problem !== null) return problem;
  const stray = typed[key];
  // A key alone says where an attached file goes.
  if ("fromFile" in action.params && pairs.length === 0 && /^[\w.-]+$/.test(stray ?? "")) return typed;
  if (stray !== undefined) {
    const refusal = refuseStrayWord(undefined, stray);
    return withHint([hintOf(refusal), usagePart(`help ${action.name}`)], refusal);
  }
  return pairs.length === 0
    ? typed
    : (checkKeywords(action, typed, { pairs, others }) ?? { ...typed, [key]: formatKeyValues(pairs) });
}

/** In `NOTE=closed for lunch`, the word after `for` is no duration. */
function checkKeywords({ params }: AnyAction, typed: Parsed["typed"], { pairs, others }: Split): Refusal | null {
  for (const [key, { after, read }] of Object.entries(params)) {
    const text = typed[key] ?? "";
    if (!others.some((word) => word.toLowerCase() === after) || !/^[a-z]+$/.test(text) || !isRefusal(read(text)))
      continue;
    return refuseValue(
      after,
      `The word after “${after}” is not a valid ${params[key]?.usage}.`,
      `If these words belong to the value, use quotes: ${pairs.at(-1)?.key}='two words'. A reason goes after because.`,
    );
  }
  return null;
}

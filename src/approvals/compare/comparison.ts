// The result of comparing two policies, and what its steps share.

import type { Config } from "../../core/config/config.ts";
import type { Policy, Question, Rule } from "../../core/policy/policy.ts";
import type { Case, ObjectsEffect } from "./compare-objects.ts";
import type { Pair } from "./pair.ts";
import type { Requester } from "./requesters.ts";

export interface Effect extends ObjectsEffect {
  readonly verb: string;
  readonly requester: Requester;
  /** "" for a verb about the bot itself. */
  readonly cluster: string;
}

export interface Comparison {
  readonly requesters: readonly Requester[];
  readonly effects: Effect[];
  /** Both versions of each rule that differs. */
  readonly changed: readonly Rule[];
  /** The rules under which the effect is not known, with the keys that were not decided. */
  readonly undecidedRules: Map<string, readonly string[]>;
  readonly undecidedVerbs: Set<string>;
  /** The verbs that were left when the limit was reached. */
  readonly skippedVerbs: string[];
}

/** Builds the question that the bot would ask. */
export type Ask = (config: Config, given: Pick<Question, "verb" | "who" | "places">) => Question;

export interface Context extends Pick<Case, "spend"> {
  readonly configs: Pair<Config>;
  readonly policies: Pair<Policy>;
  readonly ask: Ask;
  readonly people: ReadonlyMap<Requester, Pair<ReadonlyMap<Rule, boolean>>>;
  readonly result: Comparison;
}

export function noteUndecided({ undecidedRules }: Comparison, rule: string, keys: readonly string[]): void {
  if (keys.length > 0) undecidedRules.set(rule, [...new Set([...(undecidedRules.get(rule) ?? []), ...keys])]);
}

// Finds names that differ only in letter case or punctuation, since people take them for one name.

import type { Config, PolicyProblem } from "../core/config/config.ts";
import { pathText } from "../core/json/path-text.ts";
import { distinctBy } from "../core/lists.ts";
import { isMisspelling, spellingKey } from "../core/text/spelling.ts";
import { type ComparedName, listConfiguredNames, listNamesInRules } from "./compared-names.ts";

/** `systems` are the outside systems that the bot has built in. */
export function spellingProblems(config: Config, systems: readonly string[] = []): readonly PolicyProblem[] {
  const configured = listConfiguredNames(config, systems);
  const inRules = listNamesInRules(config);
  // No section lists the labels, so the rules are compared with each other.
  const labels = inRules.filter(({ noun, name }) => noun.startsWith("label") && !name.includes("*"));
  // A group keeps its earlier spelling as `was`.
  const former: readonly string[] = config.policy.groups.flatMap(({ name, isFormer }) => (isFormer ? name : []));
  const current = inRules.filter(({ noun, name }) => noun !== "group" || !former.includes(name));
  return [...findPairs([...configured, ...labels]), ...findMisspelt(current, configured)];
}

const keyOf = ({ noun, name }: ComparedName): string => `${noun} ${spellingKey(name)}`;

function findPairs(names: readonly ComparedName[]): readonly PolicyProblem[] {
  return [...Map.groupBy(names, keyOf).values()].flatMap(([first, ...others]) =>
    first === undefined ? [] : others.filter(({ name }) => name !== first.name).map((other) => toProblem(other, first)),
  );
}

/** A name that is configured as it is written has been reported with its pair. */
function findMisspelt(inRules: readonly ComparedName[], configured: readonly ComparedName[]): readonly PolicyProblem[] {
  // `distinctBy` keeps the last of each, and the first place is the one to name.
  const distinct = distinctBy(configured.toReversed(), ({ noun, name }) => `${noun} ${name}`);
  const byNoun = Map.groupBy(distinct, ({ noun }) => noun);
  return inRules.flatMap((written) => {
    const known = byNoun.get(written.noun) ?? [];
    if (known.some(({ name }) => name === written.name)) return [];
    return known.filter(({ name }) => isMisspelling(written.name, name)).map((other) => toProblem(written, other));
  });
}

function toProblem({ name, path }: ComparedName, other: ComparedName): PolicyProblem {
  const where = other.path.length === 0 ? `the bot's own ${other.noun}` : pathText(other.path);
  const message = `“${name}” differs from “${other.name}” (${where}) only in letter case or punctuation. Spell them alike, or give one another name`;
  return { path, message, actual: name, isObjection: true };
}

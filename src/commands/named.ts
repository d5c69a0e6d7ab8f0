// What people type for which verb, where several have the same word.
import type { AnyAction } from "../core/verbs/action.ts";

/** Verbs on the same things, under the title that people read over them. */
export interface VerbGroup {
  /** Of an outside system: `NAME VERB` means its verb, whoever has the short word. */
  readonly name?: string;
  readonly title: string;
  readonly verbs: readonly AnyAction[];
}

/**
 * A short word is the first group's that has it, and keeps that meaning: systems are added at the end. Whose word is taken goes by
 * `NAME VERB` alone: in rules, in the audit log and in help too.
 */
export function named(groups: readonly VerbGroup[]): readonly VerbGroup[] {
  const taken = new Set<string>();
  return groups.map((group) => {
    const verbs = group.verbs.map((verb) => (group.name === undefined ? verb : ofSystem(group.name, verb, taken)));
    for (const { name } of verbs) {
      if (taken.has(name)) throw new Error(`two verbs are called ${name}`);
      taken.add(name);
    }
    return { ...group, verbs: verbs.map((verb) => ({ ...verb, group: group.title })) };
  });
}

function ofSystem(system: string, verb: AnyAction, taken: ReadonlySet<string>): AnyAction {
  if (!taken.has(verb.name)) return { ...verb, system };
  const examples = verb.examples.map((example) => `${system} ${example}`);
  return { ...verb, system, name: `${system} ${verb.name}`, examples };
}

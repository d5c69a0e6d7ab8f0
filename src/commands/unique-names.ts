// Gives each verb a unique name, with its system's name as a prefix if the short name is taken.
import type { AnyAction } from "../core/verbs/action.ts";

/** Related verbs, with the title under which they are listed. */
export interface VerbGroup {
  /** The name of an external system. `NAME VERB` always means its verb, even if another group has the short name. */
  readonly name?: string;
  readonly title: string;
  readonly verbs: readonly AnyAction[];
}

/**
 * The first group with a short name keeps it, so new systems are added at the end. A verb whose name is taken is called
 * only `NAME VERB`, also in rules, the audit log and help.
 */
export function withUniqueVerbNames(groups: readonly VerbGroup[]): readonly VerbGroup[] {
  const taken = new Set<string>();
  return groups.map((group) => {
    const verbs = group.verbs.map((verb) =>
      group.name === undefined ? verb : withSystemPrefix(group.name, verb, taken),
    );
    for (const { name } of verbs) {
      if (taken.has(name)) throw new Error(`two verbs are called ${name}`);
      taken.add(name);
    }
    return { ...group, verbs: verbs.map((verb) => ({ ...verb, group: group.title })) };
  });
}

function withSystemPrefix(system: string, verb: AnyAction, taken: ReadonlySet<string>): AnyAction {
  if (!taken.has(verb.name)) return { ...verb, system };
  const examples = verb.examples.map((example) => `${system} ${example}`);
  return { ...verb, system, name: `${system} ${verb.name}`, examples };
}

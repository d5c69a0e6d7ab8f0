// Keeps older rules about grants in a system (DataOS) from also allowing that system's verbs.
// Rules could name these systems before they had verbs.

const systemsWithOlderGrantRules: readonly string[] = ["dataos"];

/** Returns the `verbs` that a rule must list to allow this system's verbs, or null if naming the system is enough. */
const requiredVerbs = (system: string): string | null =>
  systemsWithOlderGrantRules.includes(system) ? `${system} *` : null;

/** Rules written before these verbs existed list no verb that begins with the system's name and a space. `*` does not count. */
export function namesSystemVerbs(system: string, verbs: readonly string[]): boolean {
  return requiredVerbs(system) === null || verbs.some((verb) => verb.startsWith(`${system} `));
}

/**
 * Formats the rule conditions that allow the system's verbs. `verb` is included if it is not the system's own, such as
 * `schedule`.
 */
export function formatAllowingConditions(system: string, verb = `${system} `): string {
  const verbs = requiredVerbs(system);
  const other = verb.startsWith(`${system} `) ? "" : `, ${verb}`;
  return `system: ${system}${verbs === null ? "" : `, verbs: ["${verbs}"${other}]`}`;
}

// Builds the “did you mean” suggestions for unknown names in the configuration.
import type { PolicyProblem } from "../core/config/config.ts";
import { nearest } from "../core/text/nearest.ts";
import type { Path, Problem } from "./problem.ts";

/** Suggests the nearest name, or lists the valid names if there are few. */
export function formatSuggestion(given: string, names: readonly string[]): string {
  const [near] = nearest(given, names, 1);
  if (near !== undefined) return `did you mean “${near}”?`;
  if (names.length === 0) return "there is none.";
  return names.length > 40 ? `there are ${names.length} to choose from.` : `there is ${names.join(", ")}.`;
}

export function unknownNameProblem(path: Path, noun: string, given: string, known: readonly string[]): Problem {
  return { path, message: `There is no ${noun} “${given}”; ${formatSuggestion(given, known)}`, actual: given };
}

/** Reports a problem unless the name is known. */
export function checkKnownName(path: Path, noun: string, given: string, known: readonly string[]): readonly Problem[] {
  return known.includes(given) ? [] : [unknownNameProblem(path, noun, given, known)];
}

/** Turns a policy problem into a configuration problem with a suggestion. */
export function withSuggestion({ path, message, known, actual }: PolicyProblem, basePath: Path = []): Problem {
  const hint = known === undefined ? "" : `; ${formatSuggestion(actual ?? "", known)}`;
  return { path: [...basePath, ...path], message: `${message}${hint}`, actual: actual ?? "" };
}

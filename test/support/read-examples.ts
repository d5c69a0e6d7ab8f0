// Lists the example commands of the verbs that only read, and names the verdict of a table.
import { verbs } from "../../src/commands/index.ts";

/** Without `diff`, which opens a form. */
export const readExamples: readonly string[] = [...verbs.values()]
  .filter(({ kind, name }) => kind === "read" && name !== "diff")
  .flatMap(({ examples }) => examples);

/** The most telling first. */
const verdicts = "HEALTH RUNTIME PHASE STATUS STATE RESULT REASON READY MEMORY LAST VALUE NEXT IMAGES VERSION % WHO";

/** The heading of the column that a reader of this table looks for; the first one if none is known. */
export function verdictOf(headings: readonly string[]): string {
  const known = verdicts.split(" ").flatMap((verdict) => headings.filter((one) => one.toUpperCase() === verdict));
  return known[0] ?? headings[0] ?? "";
}

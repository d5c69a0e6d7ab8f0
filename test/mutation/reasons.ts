// Reads the reasons why no test can notice that a guard is disabled.
import { globSync, readFileSync } from "node:fs";
import { parseDocument } from "yaml";

/** By the guard's id. Each file of `reasons/` maps source files to `FUNCTION: CONDITION` and its reason. */
export const readReasons = (): ReadonlyMap<string, string> =>
  new Map(globSync("test/mutation/reasons/*.yaml").flatMap(readFile));

function readFile(path: string): readonly (readonly [string, string])[] {
  const document = parseDocument(readFileSync(path, "utf8"));
  const [error] = document.errors;
  if (error !== undefined) throw new Error(`${path}: ${error.message}`);
  return Object.entries<Record<string, unknown>>(document.toJS()).flatMap(([file, reasons]) =>
    Object.entries(reasons).map(([guard, reason]) => {
      if (typeof reason !== "string" || !reason.endsWith(".")) throw new Error(`${path}: '${guard}' needs a sentence.`);
      return [`${file} ${guard}`, reason] as const;
    }),
  );
}

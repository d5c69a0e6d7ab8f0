// Reads the reasons why no test can notice that a guard is disabled.
import { globSync, readFileSync } from "node:fs";
import { parse } from "yaml";

/** By the guard's id. Each file of `reasons/` maps source files to `FUNCTION: CONDITION` and its reason. */
export function readReasons(): ReadonlyMap<string, string> {
  return new Map(
    globSync("test/mutation/reasons/*.yaml").flatMap((path) =>
      Object.entries(parse(readFileSync(path, "utf8")) as Record<string, Record<string, string>>).flatMap(
        ([file, reasons]) => Object.entries(reasons).map(([guard, reason]) => [`${file} ${guard}`, reason] as const),
      ),
    ),
  );
}

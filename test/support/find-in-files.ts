// Searches a directory's files for values in the clear, as whoever holds a copy of the disk would.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Returns `FILE: VALUE` for each find. */
export function findInFiles(directory: string, values: readonly string[]): readonly string[] {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  // Closing any descriptor of a file ends this process's locks on it.
  return files
    .filter(({ name }) => name !== "store.lock")
    .flatMap(({ parentPath, name }) => {
      const content = readFileSync(join(parentPath, name));
      return values.filter((value) => content.includes(value)).map((value) => `${name}: ${value}`);
    });
}

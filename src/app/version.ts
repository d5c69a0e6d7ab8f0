// Finds the files of the program's own package, and reads its version.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** Beside `src/` in a checkout, one folder further up in the published package. */
const roots = ["../../", "../../../"];

/** The path of a file that is shipped beside package.json. */
export function packageFile(name: string): string {
  const root = roots
    .map((place) => fileURLToPath(new URL(place, import.meta.url)))
    .find((folder) => existsSync(join(folder, "package.json")));
  if (root === undefined) throw new Error("package.json is not beside the program");
  return join(root, name);
}

export function readVersion(): string {
  return (JSON.parse(readFileSync(packageFile("package.json"), "utf8")) as { readonly version: string }).version;
}

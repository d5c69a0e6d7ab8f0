// Finds PGlite. A checkout has it. The package and the image don't, since it would add 17 MB to each.
import { createRequire } from "node:module";

export const library = "@electric-sql/pglite";

/** The version of package.json, and its `server_version_num`. */
export const tested = { version: "0.6.4", serverVersion: "190000" } as const;

export const installCommand = `npm install ${library}@${tested.version}`;

export function isLibraryInstalled(): boolean {
  try {
    createRequire(import.meta.url).resolve(library);
    return true;
  } catch {
    return false;
  }
}

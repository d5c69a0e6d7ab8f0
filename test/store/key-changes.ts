// Replaces or loses the encryption key of a stopped store, and accepts a new one, as `countersign accept keys` does.
import { renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { acceptKeysFile, acceptKeysLine } from "../../src/core/files/lost-keys.ts";

/** Returns the old key's file. */
export function replaceKey(data: string): string {
  const file = join(data, "keys", "requests.key");
  const oldFile = `${file}.until-2027-01-01T00-00-00.000Z`;
  renameSync(file, oldFile);
  writeFileSync(acceptKeysFile(data), acceptKeysLine(["requests.key"]));
  return oldFile;
}

export const loseKey = (data: string): void => rmSync(replaceKey(data));

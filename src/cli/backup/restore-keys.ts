// `countersign restore --keys`: writes the keys that `backup --keys` saved into a data directory. It never replaces a key.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { readOrCreateFile } from "../../core/files/read-or-create.ts";
import { textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import { isRefusal } from "../../core/refusal.ts";
import { BackupRefused } from "../../store/backup/format.ts";
import { readInput } from "../input.ts";
import { savedKeyFiles } from "./keys.ts";

export async function restoreKeys(directory: string, file: string): Promise<string> {
  const folder = join(directory, "keys");
  const keys = await readSavedKeys(file);
  const conflicts = keys.filter(({ name, text }) => hasOtherContent(join(folder, name), text)).map(({ name }) => name);
  if (conflicts.length > 0)
    throw new BackupRefused(
      `${folder} has other keys already: ${conflicts.join(", ")}.`,
      "If a bot made them on a lost volume, move the whole data directory away. Then try again.",
    );
  for (const { name, text } of keys)
    readOrCreateFile(join(folder, name), { mode: name === "audit.vkey" ? 0o644 : 0o600, make: () => text });
  return `The saved keys are in ${folder}\n`;
}

const hasOtherContent = (file: string, text: string): boolean =>
  existsSync(file) && readFileSync(file, "utf8") !== text;

async function readSavedKeys(file: string): Promise<readonly { readonly name: string; readonly text: string }[]> {
  const input = await readInput(file);
  const hint = "Name a file that countersign backup --keys wrote.";
  if (isRefusal(input)) throw new BackupRefused(input.message, hint);
  const secret = tryJson(input);
  const keys = savedKeyFiles.map((name) => ({
    name,
    text: Buffer.from(textAt(secret, "data", name), "base64").toString(),
  }));
  const missing = keys.filter(({ text }) => text === "").map(({ name }) => name);
  if (missing.length > 0) throw new BackupRefused(`${file} does not hold ${missing.join(", ")}.`, hint);
  return keys;
}

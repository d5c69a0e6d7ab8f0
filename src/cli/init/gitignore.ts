// Keeps the secrets, the keys, the store and the backups out of Git, at the places that `init` suggests for them.
import { envFileName } from "../env-file.ts";
import { tokenFileName } from "./alerts.ts";
import { backupsFolderName, keysFileName } from "./backups.ts";
import { type Draft, pathBesideConfig, readText } from "./draft.ts";
import type { OutputFile } from "./files.ts";
import { podKubeconfigName } from "./pod-access.ts";

const ignored = [
  envFileName,
  podKubeconfigName,
  tokenFileName,
  keysFileName,
  ".countersign/",
  "countersign-checkpoints/",
  `${backupsFolderName}/`,
  "/*.backup",
];

export const gitignorePath = (draft: Draft): string => pathBesideConfig(draft, ".gitignore");

/** Keeps the file's own lines, and adds the missing ones at its end. */
export function gitignoreFile(draft: Draft): OutputFile {
  const file = gitignorePath(draft);
  const before = readText(file) ?? "";
  const lines = before.split("\n").map((line) => line.trimEnd());
  const missing = ignored.filter((pattern) => !lines.includes(pattern));
  if (missing.length === 0) return { file, text: before };

  const separator = before === "" || before.endsWith("\n") ? "" : "\n";
  return { file, text: `${before}${separator}${missing.join("\n")}\n`, onlyGrows: true };
}

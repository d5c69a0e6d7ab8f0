// Formats the output of `backup` and `restore`.
import { acceptCommand } from "../../core/files/accept-command.ts";
import { type KeyName, keyNames } from "../../core/files/lost-keys.ts";
import { counted } from "../../core/text/plural.ts";
import { BackupRefused } from "../../store/backup/format.ts";
import { formatProblem } from "../output.ts";
import type { CheckedBackup } from "./check.ts";
import type { KeyProblems } from "./keys.ts";

export function contentsText({ header, verifier, checkpoints, settings }: CheckedBackup): string {
  return `  taken      ${new Date(header.takenAt).toISOString()} by Countersign ${header.program}
  audit log  ${counted(header.entries, "entry", "entries")} and ${counted(checkpoints, "checkpoint", "checkpoints")}, verified
  key        ${verifier.name}+${verifier.id}
  settings   ${settings.has("policy") ? "the accepted configuration is included" : "no configuration was accepted yet"}
`;
}

const effectOfMissingKey: Readonly<Record<KeyName, string>> = {
  "requests.key":
    "open requests, the old values of undos and refresh tokens can't be read, and statements get new keys",
  "secret-tags.key": "votes on plans that hold Secrets no longer count",
  "audit.pem": "the log still verifies, but a person must accept a new signing key",
};

const keyLines = (names: readonly KeyName[]): string =>
  names.map((name) => `  ${name.padEnd(15)}  without it, ${effectOfMissingKey[name]}\n`).join("");

export const keysLeftOutText = `These keys are not in the backup. Keep them apart from it: countersign backup --keys FILE\n${keyLines(keyNames)}`;

export function keyProblemsText(folder: string, { missing, different, hasFormerKey }: KeyProblems): string {
  if (missing.length + different.length === 0) return `The keys in ${folder} fit the backup.\n`;
  if (hasFormerKey && missing.length + different.length === 1)
    return `The backup has an earlier requests.key, which is still in ${folder}, so nothing is lost. To encrypt it with the present key: ${acceptCommand("keys requests.key")}\n`;
  const acceptArgs = ["keys", ...missing, ...different, ...(different.length === 0 ? [] : ["--replace"])].join(" ");
  return [
    missing.length === 0 ? "" : `These keys are missing in ${folder}:\n${keyLines(missing)}`,
    different.length === 0 ? "" : `These keys in ${folder} are not those of the backup:\n${keyLines(different)}`,
    `Put the backup's keys there before you start the bot; on a machine: countersign restore --keys FILE\nIf they are lost: ${acceptCommand(acceptArgs)}\n`,
  ].join("");
}

/** Prints a refusal and returns the exit status. Rethrows any other error. */
export function printRefused(error: unknown): number {
  if (!(error instanceof BackupRefused)) throw error;
  process.stderr.write(formatProblem(error.message, `${error.hint}\nNothing was changed.`));
  return 1;
}

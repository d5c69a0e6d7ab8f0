// `countersign backup`: writes the store and its checkpoints to one file, verifies such a file, or exports the keys.
import { existsSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { BackupRefused } from "../store/backup/format.ts";
import { readBackup } from "../store/backup/read.ts";
import { UsageError } from "./args.ts";
import { checkBackup } from "./backup/check.ts";
import { openBytes } from "./backup/input.ts";
import { keysAsSecret } from "./backup/keys.ts";
import {
  deleteOldBackups,
  requireRedirection,
  writeBackupToDirectory,
  writeBackupToFile,
  writeToStandardOutput,
} from "./backup/output.ts";
import { contentsText, keysLeftOutText, printRefused } from "./backup/render.ts";
import { type Installation, takeBackup, type WriteBytes } from "./backup/take.ts";
import type { CliRun } from "./commands.ts";
import { namedDatabase } from "./database.ts";
import { configFile, readConfig } from "./settings.ts";
import { pinOptions, withPinFlags, withPins } from "./store-pins.ts";

const text = { type: "string" } as const;
const options = { config: text, "to-directory": text, keep: text, verify: text, keys: text, ...pinOptions };

export const backup: CliRun = async (argv, env) => {
  const { values, positionals } = parseArgs({ args: [...argv], options, allowPositionals: true, strict: true });
  const { "to-directory": directory, verify, keys } = values;
  const [target = "", ...others] = [...positionals, directory, verify, keys].filter((value) => value !== undefined);
  if (target === "" || others.length > 0)
    throw new UsageError("Name one of FILE, --to-directory DIR, --verify FILE and --keys FILE.");
  if (values.keep !== undefined && (directory === undefined || !/^[1-9][0-9]*$/.test(values.keep)))
    throw new UsageError("--keep takes a number of 1 or more, and needs --to-directory.");
  if (verify !== undefined) return verifyFile(verify).catch(printRefused);
  const config = withPins(readConfig(configFile(values.config, env)), withPinFlags(env, values));
  if (keys !== undefined) return exportKeys(config.dataDirectory, keys).catch(printRefused);
  const source = { config, database: namedDatabase(config, env) };
  if (directory !== undefined)
    return backUpToDirectory(source, directory, Number(values.keep ?? Infinity)).catch(printRefused);
  return (target === "-" ? backUpToStandardOutput(source) : backUpToFile(source, target)).catch(printRefused);
};

const backupTaker = (installation: Installation) => (write: WriteBytes) => takeBackup(installation, write);

async function backUpToFile(installation: Installation, file: string): Promise<number> {
  const { checked } = await writeBackupToFile(file, backupTaker(installation));
  process.stdout.write(`Wrote ${file}\n${contentsText(checked)}${keysLeftOutText}`);
  return 0;
}

async function backUpToDirectory(installation: Installation, directory: string, keep: number): Promise<number> {
  const written = await writeBackupToDirectory(directory, backupTaker(installation));
  process.stdout.write(`Wrote ${written.file}\n${contentsText(written.checked)}${keysLeftOutText}`);
  for (const file of await deleteOldBackups(written, keep)) process.stdout.write(`Deleted ${file}\n`);
  return 0;
}

async function backUpToStandardOutput(installation: Installation): Promise<number> {
  requireRedirection();
  const checked = await takeBackup(installation, writeToStandardOutput);
  const advice = "To check that it arrived whole: countersign backup --verify FILE";
  process.stderr.write(`Wrote the backup. ${advice}\n${contentsText(checked)}${keysLeftOutText}`);
  return 0;
}

async function verifyFile(file: string): Promise<number> {
  const checked = await checkBackup(await readBackup(openBytes(file)));
  process.stdout.write(`The backup is whole.\n${contentsText(checked)}${keysLeftOutText}`);
  return 0;
}

async function exportKeys(directory: string, file: string): Promise<number> {
  const secret = keysAsSecret(directory);
  if (file !== "-" && existsSync(file))
    throw new BackupRefused(
      `${file} already exists.`,
      "Keep it, since older backups may need its keys. Name another file.",
    );
  if (file === "-") {
    requireRedirection();
    await writeToStandardOutput([Buffer.from(secret)]);
  } else writeFileSync(file, secret, { mode: 0o600, flag: "wx", flush: true });
  const target = file === "-" ? "standard output" : file;
  process.stderr.write(
    `Wrote the private keys to ${target}. Move the file to your secret store, apart from the backups.\n`,
  );
  return 0;
}

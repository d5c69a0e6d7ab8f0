// Checks the scheduled backups: when the last good one was made, and whether they share a disk with the store.
import { createReadStream } from "node:fs";
import { type BackupSettings, backupSettings, nextBackupAt } from "../../app/backups/settings.ts";
import { parseBackupState } from "../../app/backups/state.ts";
import { isSameFileSystem, nearestExisting } from "../../core/files/paths.ts";
import { tryJson } from "../../core/json/read-json.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { readBackup } from "../../store/backup/read.ts";
import { storedFirstLine, storedSetting } from "../../store/offline.ts";
import { storedFirstLineOn, storedSettingOn } from "../../store/postgres/offline.ts";
import { checkBackup } from "../backup/check.ts";
import { checkBackupDirectory, type ListedBackup, listBackups, parseLogId } from "../backup/directory.ts";
import { type Check, type CheckContext, type Finding, fail, ok, warn } from "./finding.ts";
import { isWritable } from "./store.ts";

const topic = "backups";
const runbook = "See docs/operate/backup.md#countersignbackupold";

export const checkBackups: Check = async (context) => {
  const { config, env } = context;
  const settings = backupSettings(config, (variable) => env[variable]);
  if (settings === null) {
    const fix = "Set backup.directory in the configuration, or backup.enabled in the chart.";
    return [warn(topic, "The bot makes none, so the audit log and pending returns would be lost with the store.", fix)];
  }

  const { directory } = settings;
  const misplaced = checkBackupDirectory(directory, config);
  if (misplaced !== null) return [fail(topic, misplaced, "Set backup.directory to a directory on another disk.")];
  const existing = nearestExisting(directory);
  if (!isWritable(existing))
    return [fail(topic, `${existing} is not writable.`, "Make the bot's user its owner, or change backup.directory.")];

  return [...(await checkLastBackup(context, settings)), checkDisk(context, directory)];
};

function checkDisk({ config, database }: CheckContext, directory: string): Finding {
  const topic = "disk of the backups";
  if (database !== null) return ok(topic, `The store is in PostgreSQL. Keep ${directory} off that server's disks.`);
  if (!isSameFileSystem(directory, config.dataDirectory))
    return ok(topic, `${directory} is on another file system than the store.`);
  return warn(
    topic,
    `${directory} shares a disk with the store, so both would be lost with it.`,
    "Mount another disk there, or set backup.directory. With the chart, set backup.existingClaim.",
  );
}

async function checkLastBackup(context: CheckContext, settings: BackupSettings): Promise<readonly Finding[]> {
  const { config, database } = context;
  const firstLine = database === null ? storedFirstLine(config.dataDirectory) : await storedFirstLineOn(database);
  if (firstLine === null) return [ok(topic, `The bot writes the first one to ${settings.directory} when it starts.`)];

  const stored =
    database === null ? storedSetting(config.dataDirectory, "backups") : await storedSettingOn(database, "backups");
  const { problem } = parseBackupState(tryJson(stored ?? "null") ?? null);
  const findings = problem === "" ? [] : [fail(topic, `The last attempt failed: ${problem}`, runbook)];

  for (const backup of await listBackups(settings.directory, parseLogId(firstLine))) {
    const damage = await findDamage(backup.file);
    if (damage === null) return [...findings, checkAge(backup, settings)];
    findings.push(fail(topic, `${backup.file}: ${damage}`, "Check its disk, delete the file, and restart the bot."));
  }
  const fix = "The bot makes one when it starts, or once a restore is accepted. Check again in a minute.";
  return [...findings, warn(topic, `${settings.directory} has no good backup of this store.`, fix)];
}

function findDamage(file: string): Promise<string | null> {
  return readBackup(createReadStream(file))
    .then(checkBackup)
    .then(() => null, errorMessage);
}

function checkAge({ file, takenAt }: ListedBackup, settings: BackupSettings): Finding {
  const last = `The last good one was made at ${new Date(takenAt).toISOString()}: ${file}`;
  const dueAt = nextBackupAt(settings, takenAt);
  if (systemClock.now() <= dueAt + settings.timeoutMs) return ok(topic, last);
  return warn(topic, `${last}. The next was due at ${new Date(dueAt).toISOString()}.`, runbook);
}

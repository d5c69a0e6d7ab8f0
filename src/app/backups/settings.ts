// Reads where and when the bot makes its backups. The chart sets the variables, so that its values need no approval.
import { defaultBackupCount } from "../../config/sections/backup.ts";
import type { Config } from "../../core/config/config.ts";
import { nextTime } from "../../core/cron/times.ts";
import { hourMs } from "../../core/time/duration.ts";
import { isZone } from "../../core/time/zone.ts";

export interface BackupSettings {
  readonly directory: string;
  readonly keep: number;
  readonly cron: string;
  readonly zone: string;
  readonly timeoutMs: number;
}

type Lookup = (variable: string) => string | undefined;

const noVariables: Lookup = () => undefined;

/** Returns null if no backups are set up. */
export function backupDirectory({ backup }: Pick<Config, "backup">, lookup = noVariables): string | null {
  return lookup("COUNTERSIGN_BACKUP_DIRECTORY") || (backup?.directory ?? null);
}

/** Returns null if no backups are set up. Throws for a variable with a wrong value. */
export function backupSettings(config: Pick<Config, "backup">, lookup = noVariables): BackupSettings | null {
  const directory = backupDirectory(config, lookup);
  if (directory === null) return null;

  const zone = lookup("COUNTERSIGN_BACKUP_TIME_ZONE") || "UTC";
  if (zone !== "UTC" && !isZone(zone))
    throw new Error(`COUNTERSIGN_BACKUP_TIME_ZONE is “${zone}”. Name a time zone, such as Europe/Berlin.`);

  return {
    directory,
    keep: readCount(lookup, "COUNTERSIGN_BACKUP_KEEP") ?? config.backup?.keep ?? defaultBackupCount,
    cron: lookup("COUNTERSIGN_BACKUP_SCHEDULE") || "17 3 * * *",
    zone,
    timeoutMs: (readCount(lookup, "COUNTERSIGN_BACKUP_TIMEOUT_SECONDS") ?? hourMs / 1_000) * 1_000,
  };
}

function readCount(lookup: Lookup, variable: string): number | null {
  const text = lookup(variable) ?? "";
  if (text === "") return null;
  if (!/^[1-9][0-9]{0,5}$/.test(text)) throw new Error(`${variable} is “${text}”. Set a number from 1 to 999999.`);
  return Number(text);
}

/** When the backup after the one of `lastAt` is due. Throws if the schedule is wrong, or never comes. */
export function nextBackupAt({ cron, zone }: BackupSettings, lastAt: number): number {
  const hint = `The schedule of the backups is “${cron}”. Set one that comes, such as 17 3 * * *.`;
  try {
    const next = nextTime({ cron, zone, backAtMinute: null, words: cron }, lastAt);
    if (next !== null) return next;
  } catch (cause) {
    throw new Error(hint, { cause });
  }
  throw new Error(hint);
}

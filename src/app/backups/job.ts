// The job that makes the scheduled backups. One replica runs a job at a time, so one writes.
// The files say when the last backup was made. So a bot that was down catches up, and a new volume gets a backup at once.
import type { Checkpointer } from "../../audit/checkpointer.ts";
import { listBackups, parseLogId } from "../../cli/backup/directory.ts";
import { backUpInThread } from "../../cli/backup/in-thread.ts";
import { noRequest } from "../../core/ids.ts";
import type { JobHandler } from "../../core/ports/jobs.ts";
import type { Store } from "../../core/ports/store.ts";
import { redact } from "../../core/secrets/secrets.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { hourMs } from "../../core/time/duration.ts";
import type { AppContext } from "../base.ts";
import { type BackupSettings, backupDirectory, backupSettings, nextBackupAt } from "./settings.ts";
import { recordAttempt, recordFailure, recordSuccess } from "./state.ts";

interface BackupDeps {
  readonly store: Store;
  readonly checkpointer: Pick<Checkpointer, "check">;
  readonly adminChannel: string;
}

/** Schedules the job, due at once, at every start. */
export async function scheduleBackups({ config, secrets, clock }: AppContext, store: Store): Promise<void> {
  if (backupDirectory(config, secrets.named) === null) return;
  const job = { id: "backup", kind: "backup", request: noRequest, dueAt: clock.now() } as const;
  await store.transact((tx) => tx.jobs.put(job));
}

export function backupJob(base: AppContext, deps: BackupDeps): JobHandler {
  const { config, secrets, clock, log } = base;
  const { store, adminChannel } = deps;

  return async (_, stop) => {
    try {
      const settings = backupSettings(config, secrets.named);
      if (settings === null) return undefined;

      const work = (signal: AbortSignal) => backUpIfDue(base, deps, { settings, signal });
      const lastAt = await withTimeout(settings.timeoutMs, stop, work);
      const againAt = nextBackupAt(settings, lastAt);
      await store.transact((tx) => recordSuccess(tx, adminChannel, lastAt));
      return { againAt };
    } catch (error) {
      if (stop.aborted) throw error;
      const problem = redact(errorMessage(error));
      log.error("backup failed", { why: problem });
      await store.transact((tx) => recordFailure(tx, adminChannel, { problem, now: clock.now() }));
      return { againAt: clock.now() + hourMs };
    }
  };
}

/** Returns the time of the last good backup. */
async function backUpIfDue(
  { clock, log, config, secrets }: AppContext,
  { store, checkpointer }: BackupDeps,
  { settings, signal }: { readonly settings: BackupSettings; readonly signal: AbortSignal },
): Promise<number> {
  const { directory, keep } = settings;
  const [first] = await store.audit.lines({ afterSeq: -1, limit: 1 });
  const backups = await listBackups(directory, parseLogId(first?.line ?? ""));
  const now = clock.now();
  // A file from a clock that ran ahead must not put off the next backup.
  const last = backups.find(({ takenAt }) => takenAt <= now);
  if (last !== undefined && nextBackupAt(settings, last.takenAt) > now) return last.takenAt;

  // If the backup itself ends the process, as by its memory, it must not do so at every start.
  if ((await store.transact(recordAttempt)) >= 2) throw new Error("The bot stopped during each of two attempts.");

  await checkpointer.check();
  const { dataDirectory, database, audit } = config;
  const source = { config: { dataDirectory, database, audit }, databaseUrl: secrets.databaseUrl ?? null };
  const file = await backUpInThread({ ...source, directory, keep, now }, signal);
  log.info("backup written", { file });
  return now;
}

/** A call to a volume that hangs never returns, and the bot must still report that, and be able to stop. */
function withTimeout<T>(ms: number, stop: AbortSignal, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const timeout = AbortSignal.timeout(ms);
  const signal = AbortSignal.any([stop, timeout]);
  return new Promise((resolve, reject) => {
    const giveUp = () => reject(timeout.aborted ? new Error(`It took more than ${ms / 1_000} seconds.`) : stop.reason);
    signal.addEventListener("abort", giveUp);
    work(signal).then(resolve, reject);
  });
}

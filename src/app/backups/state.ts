// Stores how the scheduled backups are going, for all replicas, and tells the admins when they fail and work again.
import { type Json, numberAt, textAt } from "../../core/json/json.ts";
import { type Message, time } from "../../core/messages/message.ts";
import { notice } from "../../core/messages/notice.ts";
import type { Tx } from "../../core/ports/store.ts";
import { postTo } from "../../core/records/outbox.ts";
import { dayMs } from "../../core/time/duration.ts";

export type BackupState = {
  /** When the last good backup was taken; 0 before the first. */
  readonly lastAt: number;
  /** How many attempts have begun since the last one that ended. */
  readonly unfinished: number;
  /** Why the last attempt failed; empty if it did not. */
  readonly problem: string;
  /** When the admins last heard of that; 0 while the backups work. */
  readonly toldAt: number;
};

export function parseBackupState(stored: Json): BackupState {
  return {
    lastAt: numberAt(stored, 0, "lastAt"),
    unfinished: numberAt(stored, 0, "unfinished"),
    problem: textAt(stored, "problem"),
    toldAt: numberAt(stored, 0, "toldAt"),
  };
}

/** Returns how many earlier attempts never ended. */
export async function recordAttempt(tx: Tx): Promise<number> {
  const state = parseBackupState(await tx.settings.get("backups"));
  await tx.settings.set("backups", { ...state, unfinished: state.unfinished + 1 });
  return state.unfinished;
}

export async function recordSuccess(tx: Tx, adminChannel: string, lastAt: number): Promise<void> {
  const { toldAt } = parseBackupState(await tx.settings.get("backups"));
  await tx.settings.set("backups", { lastAt, unfinished: 0, problem: "", toldAt: 0 } satisfies BackupState);
  if (toldAt === 0) return;

  const message = notice("ok", ["The bot's backups work again. The last good one is from ", time(lastAt), "."]);
  await tx.outbox.put(postTo(adminChannel, `backup-works:${toldAt}`, message));
}

/** The admins hear of the first failure, and then once a day. */
export async function recordFailure(
  tx: Tx,
  adminChannel: string,
  { problem, now }: { readonly problem: string; readonly now: number },
): Promise<void> {
  const state = parseBackupState(await tx.settings.get("backups"));
  const mustTell = Math.abs(now - state.toldAt) >= dayMs;
  await tx.settings.set("backups", { ...state, unfinished: 0, problem, toldAt: mustTell ? now : state.toldAt });
  if (mustTell) await tx.outbox.put(postTo(adminChannel, `backup-failed:${now}`, failureMessage(problem, state)));
}

function failureMessage(problem: string, { lastAt }: BackupState): Message {
  const last =
    lastAt === 0 ? ["It has made none of this store yet."] : ["The last good one is from ", time(lastAt), "."];
  return notice("warn", [
    `The bot's backup failed: ${problem.replace(/\.$/, "")}. `,
    ...last,
    " It tries again each hour. Runbook: CountersignBackupOld",
  ]);
}

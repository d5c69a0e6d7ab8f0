// Judges a system's backups against its recovery point objective (RPO).
import { at } from "../../core/json/json.ts";
import { isRefusal } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { readDuration } from "../../core/verbs/read-args.ts";
import type { BackupAttempt, BackupSystem } from "../../kubernetes/backups/system.ts";

export const rpoAnnotation = "countersign.dev/rpo";
export const defaultRpo = "24h";
/** How far a cluster's clock may be ahead of the bot's. */
const skewMs = 5 * minuteMs;

/** The states, worst first. */
export const backupStates = ["overdue", "failing", "unknown", "paused", "within RPO"] as const;
export type BackupState = (typeof backupStates)[number];

export interface BackupStatus {
  readonly system: BackupSystem;
  readonly state: BackupState;
  readonly good: BackupAttempt | undefined;
  /** `failed` and `running` are set only if no good backup came after them. */
  readonly failed: BackupAttempt | undefined;
  readonly running: BackupAttempt | undefined;
  /** This is null if the annotation can't be parsed. */
  readonly rpoMs: number | null;
  /** The last good backup is dated in the future. */
  readonly isAhead: boolean;
}

export function readAnnotation({ sources }: BackupSystem, name: string): string | undefined {
  return sources
    .map(({ object }) => at(object, "metadata", "annotations", name))
    .find((value) => typeof value === "string");
}

export function backupStatus(system: BackupSystem, now: number): BackupStatus {
  const attempts = system.attempts.toSorted((a, b) => b.at - a.at);
  const good = attempts.find(
    ({ outcome, expiresAt }) => outcome === "succeeded" && (expiresAt === undefined || expiresAt > now),
  );
  const findSinceLastGood = (outcome: BackupAttempt["outcome"]) =>
    attempts.find((attempt) => attempt.outcome === outcome && attempt.at >= (good?.at ?? 0));
  const rpo = readDuration(readAnnotation(system, rpoAnnotation) ?? defaultRpo);
  const facts = {
    system,
    good,
    failed: findSinceLastGood("failed"),
    running: findSinceLastGood("running"),
    rpoMs: isRefusal(rpo) ? null : rpo,
    isAhead: good !== undefined && good.at > now + skewMs,
  };
  return { ...facts, state: backupState(facts, now) };
}

function backupState({ system, good, failed, rpoMs, isAhead }: Omit<BackupStatus, "state">, now: number): BackupState {
  if (system.isWhole && (good === undefined || (rpoMs !== null && now - good.at > rpoMs))) return "overdue";
  if (failed !== undefined || system.trouble !== undefined) return "failing";
  if (!system.isWhole || rpoMs === null || isAhead) return "unknown";
  return system.isPaused ? "paused" : "within RPO";
}

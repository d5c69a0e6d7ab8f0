// Builds a request's jobs. A job only hints that something is due; the stored request decides whether it is.
import type { Request } from "../../core/records/request.ts";
import { hourMs, minuteMs } from "../../core/time/duration.ts";
import type { Effect } from "./events.ts";

/** One job per version, since each has its own targets. The claim makes sure that the request executes once. */
export function executeJob(request: Request, dueAt: number): Effect {
  return { kind: "schedule", job: "execute", id: `execute:${request.id}:${request.version}`, dueAt };
}

export function expireJob(request: Request, dueAt: number): Effect {
  return { kind: "schedule", job: "expire", id: `expire:${request.id}:${request.version}:${dueAt}`, dueAt };
}

/** One job per claim. It runs when the lease should have expired, and again as long as the lease is renewed. */
export function recoverJob(request: Request, fence: number, dueAt: number): Effect {
  return { kind: "schedule", job: "recover", id: `recover:${request.id}:${request.version}:${fence}`, dueAt };
}

/** A request that needs no approval must start within this time, and expires after it. */
export const noApprovalStartWithinMs = 15 * minuteMs;
export const noApprovalExpiresInMs = 2 * hourMs;

/** Updates the direct messages of everybody who was asked to approve. */
export function digestJob(request: Request, now: number): Effect {
  return { kind: "schedule", job: "digest", id: `digest:${request.id}:all`, dueAt: now };
}

/** The job repeats until the undo is requested or no longer armed. */
export function autoUndoJob({ id }: Request, dueAt: number): Effect {
  return { kind: "schedule", job: "auto-undo", id: `auto-undo:${id}`, dueAt };
}

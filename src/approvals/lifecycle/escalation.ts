// Schedules the escalation levels of a request: people on call, then all approvers, then the escalation groups.

import { jobIdParts } from "../../core/ids.ts";
import type { Request } from "../../core/records/request.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { nextOpening } from "../quorum/hours.ts";
import type { Effect, EscalationLevel } from "./events.ts";

const escalationLevels: readonly EscalationLevel[] = [1, 2, 3];

/** While somebody is looking, the next level is postponed once by this time. */
export const postponeMs = 10 * minuteMs;

/**
 * When each level is due. Times count from the posting, or from when approver hours next begin, so nobody is notified
 * while they can't approve. The default is at once, then after one third and two thirds of the remaining time.
 */
export function escalationTimes(
  request: Pick<Request, "requirement" | "expiresAt">,
  postedAt: number,
): readonly number[] {
  const { hours = [], rings: delays } = request.requirement ?? {};
  const from = nextOpening(hours, postedAt) ?? postedAt;
  const third = Math.floor((request.expiresAt - from) / 3);
  const [remindMs, escalateMs] = delays ?? [third, 2 * third];
  return [from, from + remindMs, from + escalateMs];
}

/** The jobs for the request's current version. Each checks the stored request for people left to notify. */
export function escalationJobs(request: Request, postedAt: number): readonly Effect[] {
  const times = escalationTimes(request, postedAt);
  return escalationLevels.map((ring, index) => escalationJob(request, String(ring), times[index] ?? postedAt));
}

/** Notifies the next stage's approvers as soon as a stage is met, and again if it is met after a withdrawn vote. */
export function nextStageJob(request: Request, now: number): Effect {
  return escalationJob(request, `turn-${now}`, now);
}

export function escalationJob(request: Request, suffix: string, dueAt: number): Effect {
  return { kind: "schedule", job: "remind", id: escalationJobId(request, suffix), dueAt };
}

export const escalationJobId = ({ id, version }: Request, suffix: string): string =>
  `remind:${id}:${version}:${suffix}`;

/** Whether the job was stored because the request's incident became a P0 or P1. */
export const isSeverityRaisedJob = (id: string): boolean => jobIdParts(id)[2]?.startsWith("raised-") === true;

/** Parses a job id into version and level (`turn` for a newly opened stage); null for any other id. */
export function parseEscalationJob(
  id: string,
): { readonly version: number; readonly ring: EscalationLevel | "turn" } | null {
  const [, version = "", suffix = ""] = jobIdParts(id);
  const ring = suffix.startsWith("turn-")
    ? "turn"
    : (escalationLevels.find((level) => String(level) === suffix.split("-")[0]) ?? null);
  return ring === null || !/^\d{1,9}$/.test(version) ? null : { version: Number(version), ring };
}

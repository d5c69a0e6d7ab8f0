// Finds failed Jobs, and CronJobs that start no Jobs.

import { at, listAt, numberAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { dayMs } from "../../../core/time/duration.ts";
import { conditionOf, isTrue } from "../../../kubernetes/health/conditions.ts";
import { firstSeen, lastSeen, timesSeen } from "../../../kubernetes/health/events.ts";
import { earliest, momentAt } from "../../../kubernetes/health/times.ts";
import type { Cause } from "../cause.ts";
import { keyOf, nameOf } from "../named.ts";
import { isLongOver } from "../past-failures.ts";
import { runAgain } from "../run-again.ts";
import type { World } from "../world.ts";

const ACTIVE = "JobAlreadyActive";

const jobFails: Cause = {
  slug: "job-failed",
  layer: "job",
  outlastsCause: true,
  means: "A Job gave up: its pods failed too often, or it ran too long.",
  shownBy: "The condition Failed in the Job's status.",
  fix: "Read the log of its last pod, mend the reason, then start the Job again.",
  find: (world) =>
    world.all("Job").flatMap((job) => {
      // FailureTarget comes first, while pods still end.
      const failed = conditionOf(job, "Failed") ?? conditionOf(job, "FailureTarget");
      const since = momentAt(failed, "lastTransitionTime") ?? 0;
      const top = nameOf(world.workload(job));
      const harmed = keyOf(top) === keyOf(nameOf(job)) ? [top] : [nameOf(job), top];
      if (textAt(failed, "status") !== "True" || isLongOver(world, job, since)) return [];
      const pod = world.all("Pod").find((one) => world.controller(one) === job);
      const next = { kind: "run" as const, verb: pod === undefined ? "events" : "logs", on: nameOf(pod ?? job) };
      return [
        {
          object: nameOf(job),
          since,
          harmed,
          says: `the Job ${nameOf(job).name} ${reasonOf(job, textAt(failed, "reason"))}`,
          evidence: [{ says: `${textAt(failed, "message") || textAt(failed, "reason")}.`, weight: 80 }],
          next: [
            { ...next, label: pod === undefined ? "Events" : "Log" },
            ...runAgain(world, world.workload(job), pod),
          ],
        },
      ];
    }),
};

/** https://pkg.go.dev/k8s.io/api/batch/v1#pkg-constants */
function reasonOf(job: KubeObject, reason: string): string {
  const failures = numberAt(job, 0, "status", "failed");
  switch (reason) {
    case "BackoffLimitExceeded":
      return failures > 1 ? `failed: its pods failed ${failures} times` : "failed: its pod failed";
    case "DeadlineExceeded":
      return `failed: it ran longer than ${numberAt(job, 0, "spec", "activeDeadlineSeconds")} s`;
    case "PodFailurePolicy":
      return "failed: its podFailurePolicy allows no new try";
    case "FailedIndexes":
    case "MaxFailedIndexesExceeded":
      return `failed for the indexes ${textAt(job, "status", "failedIndexes")}`;
    default:
      return "failed";
  }
}

type CronCause = Pick<Cause, "slug" | "means" | "shownBy" | "fix"> & {
  readonly reasons: readonly string[];
  /** How often the event must occur: one skipped run is no problem. */
  readonly atLeast: number;
  readonly says: (cron: KubeObject) => string;
  readonly edit: string;
  readonly still: (world: World, cron: KubeObject, event: KubeObject) => boolean;
};

/** Builds a cause from the CronJob controller's events: pkg/controller/cronjob/cronjob_controllerv2.go. */
const cronCause = ({ reasons, atLeast, says, edit, still, ...words }: CronCause): Cause => ({
  ...words,
  layer: "workload",
  ...(reasons.includes(ACTIVE) && { outlastsCause: true }),
  find: (world) =>
    world.all("CronJob").flatMap((cron) => {
      const event = world.events(nameOf(cron)).find((one) => reasons.includes(textAt(one, "reason")));
      if (event === undefined || timesSeen(event) < atLeast || at(cron, "spec", "suspend") === true) return [];
      if (world.at - lastSeen(event) > dayMs || !still(world, cron, event)) return [];
      const active = activeOf(world, cron);
      return [
        {
          // The events of a run that has hung for days have expired by then.
          since: earliest([
            firstSeen(event),
            reasons.includes(ACTIVE) ? momentAt(active, "status", "startTime") : null,
          ]),
          object: nameOf(cron),
          harmed: [nameOf(cron)],
          says: says(cron),
          evidence: [{ says: `${textAt(event, "message")}.`, weight: 85 }],
          next: [
            ...(active === undefined || !reasons.includes(ACTIVE)
              ? []
              : [{ kind: "run" as const, label: `Delete ${nameOf(active).name}`, verb: "delete", on: nameOf(active) }]),
            { kind: "edit" as const, says: edit },
          ],
        },
      ];
    }),
});

const activeOf = (world: World, cron: KubeObject): KubeObject | undefined => {
  const namespace = textAt(cron, "metadata", "namespace");
  return listAt(cron, "status", "active")
    .map((one) => world.get({ kind: "Job", namespace, name: textAt(one, "name") }))
    .find((job) => job !== undefined && !isTrue(job, "Complete") && !isTrue(job, "Failed"));
};

/** A CronJob that waits for its last Job misses its times too, and that has its own cause. */
const isBlocked = (world: World, cron: KubeObject): boolean =>
  activeOf(world, cron) !== undefined &&
  world.events(nameOf(cron)).some((event) => event.reason === ACTIVE && timesSeen(event) >= 2);

const isStartedSince = (cron: KubeObject, event: KubeObject): boolean =>
  (momentAt(cron, "status", "lastScheduleTime") ?? 0) > lastSeen(event);

/** Usually intended, but a person who asks why it does not run needs to know. */
const suspended: Cause = {
  slug: "job-suspended",
  layer: "job",
  isRisk: true,
  means: "The Job or CronJob that was asked about is suspended: it starts nothing.",
  shownBy: "Its spec.suspend.",
  fix: "Set spec.suspend to false if it should run.",
  find: ({ target, get }) => {
    const work = target !== null && ["Job", "CronJob"].includes(target.kind) ? get(target) : undefined;
    if (work === undefined || at(work, "spec", "suspend") !== true || isTrue(work, "Complete")) return [];
    const object = nameOf(work);
    return [
      {
        object,
        since: null,
        harmed: [object],
        says: `the ${object.kind} ${object.name} is suspended: it starts nothing`,
        evidence: [{ says: "Its spec says suspend.", weight: 50 }],
        next: [{ kind: "edit", says: "Set spec.suspend to false if it should run." }],
      },
    ];
  },
};

export const jobs: readonly Cause[] = [
  jobFails,
  suspended,
  cronCause({
    slug: "cron-job-still-runs",
    reasons: [ACTIVE],
    atLeast: 2,
    means: "A CronJob starts no new Job, because an earlier one does not end and concurrencyPolicy is Forbid.",
    shownBy: "Kubernetes' events JobAlreadyActive, and a Job in status.active.",
    fix: "See why the Job does not end. Delete it, and set activeDeadlineSeconds, so that the next can't hang as long.",
    says: (cron) => `the CronJob ${nameOf(cron).name} starts nothing: its last Job still runs`,
    edit: "Set spec.jobTemplate.spec.activeDeadlineSeconds, so that no Job can hang as long.",
    still: (world, cron) => activeOf(world, cron) !== undefined,
  }),
  cronCause({
    slug: "cron-schedule-missed",
    reasons: ["MissSchedule", "TooManyMissedTimes", "FailedNeedsStart"],
    atLeast: 1,
    means: "A CronJob did not start its Job in time.",
    shownBy: "Kubernetes' events MissSchedule or TooManyMissedTimes, and no start since.",
    fix: "See whether the control plane was down or overloaded, and whether startingDeadlineSeconds is too short.",
    says: (cron) => `the CronJob ${nameOf(cron).name} missed its time`,
    edit: "Start a Job by hand if the run is needed, and raise spec.startingDeadlineSeconds.",
    still: (world, cron, event) => !isStartedSince(cron, event) && !isBlocked(world, cron),
  }),
  cronCause({
    slug: "cron-schedule-invalid",

    reasons: ["UnparseableSchedule", "UnParseableCronJobSchedule", "InvalidSchedule", "UnknownTimeZone"],
    atLeast: 1,
    means: "A CronJob starts nothing, because Kubernetes can't read its schedule or its time zone.",
    shownBy: "Kubernetes' events UnparseableSchedule, InvalidSchedule or UnknownTimeZone.",
    fix: "Correct spec.schedule or spec.timeZone.",
    says: (cron) => `the CronJob ${nameOf(cron).name} never starts: its schedule or time zone is invalid`,
    edit: "Correct spec.schedule or spec.timeZone.",
    still: (_, cron, event) => !isStartedSince(cron, event),
  }),
];

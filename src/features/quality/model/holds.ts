// Tracks which CronJobs a dataset's quarantine suspends, in annotations.
// Both sides keep a list, so that a release restores only what the quarantine changed.

import { patchChange, withBoundFields } from "../../../changes/drafts/change.ts";
import { at, type JsonObject } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { ObjectChange } from "../../../core/records/object-change.ts";
import type { Draft } from "../../../core/records/plan.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { AccessRule } from "../../../core/verbs/action.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { ownershipFacts } from "../../../kubernetes/ownership.ts";
import { datasetAnnotation, shortName } from "./dataset.ts";

/** On a dataset: the CronJobs that it holds. */
export const holdsAnnotation = "countersign.dev/holds";
/** On a consumer: the datasets that hold it. It was running before the first of them suspended it. */
export const heldByAnnotation = "countersign.dev/held-by";

export const cronJobs = { group: "batch", resource: "cronjobs" } as const;
export const patchCronJobs: readonly AccessRule[] = [{ ...cronJobs, verbs: ["patch"] }];

/** Somebody who may annotate must not be able to put a flag or a path into another person's command. */
const plainName = /^[a-z0-9][a-z0-9-]{0,62}\/[a-z0-9][a-z0-9.-]{0,62}$/;

const parseNames = (live: Live, key: string): readonly string[] =>
  datasetAnnotation(live, key)
    .split(",")
    .map((name) => name.trim())
    .filter((name) => plainName.test(name));

export const heldNames = (dataset: Live): readonly string[] => parseNames(dataset, holdsAnnotation);
export const holdingDatasets = (consumer: Live): readonly string[] => parseNames(consumer, heldByAnnotation);
export const isSuspended = ({ object }: Live): boolean => at(object, "spec", "suspend") === true;

/** Formats the list for an annotation. Returns null for an empty list, which removes the annotation. */
export const listText = (names: readonly string[]): string | null => [...new Set(names)].sort().join(",") || null;

export interface Edit {
  readonly live: Live;
  readonly annotations: JsonObject;
  readonly suspend?: boolean;
}

export function editsDraft(edits: readonly Edit[]): Pick<Draft, "changes" | "goals" | "risks"> {
  const changeOf = ({ live, annotations, suspend }: Edit): ObjectChange => {
    const change = patchChange(live, {
      metadata: { annotations },
      ...(suspend === undefined ? {} : { spec: { suspend } }),
    });
    return suspend === false ? withBoundFields(change, "spec.jobTemplate", "spec.schedule") : change;
  };
  const noRelated = { autoscalers: [], disruptionBudgets: [] };
  return {
    changes: edits.map(changeOf),
    goals: edits.map(({ live }) => ({ kind: "present", object: live.ref })),
    // Only a GitOps owner is a risk: Helm and kubectl don't touch fields that their manifests don't set.
    risks: edits
      .flatMap(({ live }) => ownershipFacts(live.object, fullName(live.ref), noRelated))
      .filter(({ kind }) => kind === "gitops-owns"),
  };
}

/**
 * Refuses to start a held CronJob by hand, which would bypass the hold. A runbook step that is planned ahead passes,
 * because an earlier step may end the hold.
 */
export function checkNotHeld(cronJob: Live, { isAhead }: CommandContext): Refusal | null {
  const [holder] = holdingDatasets(cronJob);
  if (holder === undefined || !isSuspended(cronJob) || isAhead === true) return null;
  return refuse(
    "gate-closed",
    `${shortName(cronJob.ref)} is held: the dataset ${holder} is in quarantine.`,
    `To see why: \`/ops quality ${cronJob.ref.cluster}:${holder}\``,
  );
}

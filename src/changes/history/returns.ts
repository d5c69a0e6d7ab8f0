// Judges what a timed edit still owes, field by field. A return is owed until the pods run without the value.

import { numberAt, textAt } from "../../core/json/json.ts";
import { fullName, type KubeObject, type ObjectRef } from "../../core/kube/kube.ts";
import type { Edit } from "../../core/records/edit.ts";
import type { Request } from "../../core/records/request.ts";
import type { TimedEdit } from "../../core/records/timed-edit.ts";
import type { History } from "../../core/records/workload-history.ts";
import { valueAt } from "../../kubernetes/edits.ts";
import { findChange } from "./request-write.ts";
import { findConflict } from "./return-conflict.ts";
import {
  findOwner,
  formatField,
  formatLeftAlone,
  hasOriginalValue,
  hasTemporaryValue,
  isSame,
} from "./timed-fields.ts";

/** A workload whose pods may still run a temporary value that the edited object no longer has. */
export interface StalePods {
  readonly field: Edit;
  readonly workload: ObjectRef;
  /** `restart`: one that was approved replaces them. `rollout`: they are being replaced. `person`: nothing does. */
  readonly needs: "restart" | "rollout" | "person";
  /** Why they are still there, as a sentence. */
  readonly why: string;
}

export interface ReturnFacts {
  readonly edit: TimedEdit;
  /** null: there is no such object. */
  readonly live: KubeObject | null;
  /** null: the requester has left, and the bot itself can't read them. */
  readonly pods: readonly StalePods[] | null;
  /** The requests of the history's writes. They have the values, which the history does not keep. */
  readonly requests: readonly Request[];
  readonly now: number;
  /** The change was verified, so the cluster has had the temporary values. */
  readonly hasArrived: boolean;
  /** The bot can't act as the requester, so no plan will show what Git or Helm has. */
  readonly isShutOut: boolean;
}

type Facts = ReturnFacts & Pick<History, "writes" | "owed">;

type Verdict =
  /** The bot writes the original value. */
  | { readonly kind: "owed" }
  /** The same, once another timed edit has returned. */
  | { readonly kind: "queued"; readonly why: string }
  /** The original value is back, and the bot restarts these workloads. */
  | { readonly kind: "restart"; readonly workloads: readonly ObjectRef[] }
  /** The original value is back, and the pods are being replaced. */
  | { readonly kind: "rolling"; readonly why: string }
  /** The temporary value may still be in use, and the bot can't end that. `isByHand`: a person can set the original. */
  | { readonly kind: "blocked"; readonly why: string; readonly isByHand?: true }
  /** Ended: the object and its pods have the original value. */
  | { readonly kind: "returned" }
  /** Ended by an approved change. */
  | { readonly kind: "replaced"; readonly by: Request }
  /** Ended in any other way. */
  | { readonly kind: "lost"; readonly why: string };

export type FieldReturn = Verdict & { readonly field: Edit };

type Of<Kind> = Extract<FieldReturn, { readonly kind: Kind }>;

export const ofKind = <Kind extends FieldReturn["kind"]>(
  { fields }: { readonly fields: readonly FieldReturn[] },
  ...kinds: readonly Kind[]
) => fields.filter((verdict): verdict is Of<Kind> => kinds.some((kind) => kind === verdict.kind));

export const formatReasons = (verdicts: readonly { readonly why: string }[]): string =>
  [...new Set(verdicts.map(({ why }) => why))].join(" ");

export const judgeReturn = (facts: Facts): readonly FieldReturn[] =>
  facts.edit.fields.map((field) => ({ field, ...judgeField(facts, field) }));

const isDue = ({ edit, now }: Facts): boolean => now >= (edit.endsAt ?? Infinity);

function judgeField(facts: Facts, field: Edit): Verdict {
  const { edit, live } = facts;
  // The cluster may not have the value yet: the write is on its way, or the app has not synced.
  const mayArrive = edit.isUnsure === true || (edit.owner !== "cluster" && !facts.hasArrived);
  if (mayArrive && !isDue(facts)) return { kind: "owed" };
  if (live !== null && hasTemporaryValue(live, field)) return judgeTemporary(facts, field, live);
  const pods = facts.pods?.filter((stale) => stale.field === field) ?? [];
  const isOriginal = live !== null && hasOriginalValue(live, field);
  const workloads = pods.filter(({ needs }) => needs === "restart").map(({ workload }) => workload);
  const write = findLaterWrite(facts, field);
  // Only the plan of the return sees the values in Git or in the release.
  const mayBeInOwner = edit.owner !== "cluster" && edit.isSettled !== true && !facts.isShutOut && write === undefined;
  if (isOriginal && mayBeInOwner) return { kind: "owed" };
  if (isOriginal && workloads.length > 0 && !isCreatedAgain(facts)) return { kind: "restart", workloads };
  if (write !== undefined) return { kind: "replaced", by: write };
  if (facts.pods === null)
    return {
      kind: "lost",
      why: `${formatField(field)} has another value now, and the bot can't read the pods. Check whether they still run the temporary one.`,
    };
  if (isOriginal) return judgePods(pods);
  const why =
    live === null
      ? `${fullName(edit.object)} was deleted, so there is nothing to return. If it is created again, check its values.`
      : formatLeftAlone([formatField(field)], edit.owner);
  if (pods.length > 0) return { kind: "blocked", why: `${why} ${formatPods(pods)}` };
  // The owner may deploy the temporary value again.
  return { kind: mayBeInOwner && !isDue(facts) ? "blocked" : "lost", why };
}

/** What Git or Helm declares holds for any object of that name. */
const isCreatedAgain = ({ edit, live }: Facts): boolean =>
  edit.owner === "cluster" && textAt(live, "metadata", "uid") !== edit.object.uid;

function judgeTemporary(facts: Facts, field: Edit, live: KubeObject): Verdict {
  const { edit, owed } = facts;
  if (isCreatedAgain(facts)) {
    const what = `${fullName(edit.object)} was deleted and created again, with the temporary value.`;
    return {
      kind: "blocked",
      why: `${what} The approvals don't cover the new object.`,
      isByHand: true,
    };
  }
  if (edit.isSettled === true) {
    const why = `${formatLeftAlone([formatField(field)], edit.owner)} The cluster has the temporary value.`;
    return { kind: "blocked", why };
  }
  const others = owed.filter(({ id, object }) => id !== edit.id && fullName(object) === fullName(edit.object));
  return findConflict(edit, live, others) ?? { kind: "owed" };
}

/** A patch in the cluster leaves the temporary value in Git or in the release. */
function findLaterWrite({ edit, live, writes, requests }: Facts, field: Edit): Request | undefined {
  const later = writes
    .filter(({ at, request }) => at >= edit.claimedAt && request?.id !== edit.id)
    .flatMap(({ request }) => requests.find(({ id }) => id === request?.id) ?? [])
    .filter(({ plan }) => plan.returns === undefined && ["cluster", findOwner(plan)].includes(edit.owner));
  return later.find((request) => {
    const change = findChange(request, edit.object);
    if (change === undefined || !hasTemporaryValue(withZero(change.before), field)) return false;
    if (live === null) return change.operation === "delete";
    return (
      change.after !== null &&
      isSame(field.path, valueAt(withZero(change.after), field.path), valueAt(live, field.path))
    );
  });
}

/** A Scale leaves out zero replicas. */
const withZero = (object: KubeObject | null): KubeObject | null =>
  object?.kind === "Scale" ? { spec: { replicas: numberAt(object, 0, "spec", "replicas") } } : object;

function judgePods(pods: readonly StalePods[]): Verdict {
  if (pods.length === 0) return { kind: "returned" };
  const kind = pods.every(({ needs }) => needs === "rollout") ? "rolling" : "blocked";
  return { kind, why: `The original value is written, but not confirmed. ${formatPods(pods)}` };
}

const maxNamed = 3;

function formatPods(pods: readonly StalePods[]): string {
  const lines = pods.map(
    ({ workload, why }) => `Pods of ${workload.kind.kind} ${workload.name} may still run the temporary value. ${why}`,
  );
  const more = lines.length > maxNamed ? [`So may those of ${lines.length - maxNamed} more.`] : [];
  return [...lines.slice(0, maxNamed), ...more].join(" ");
}

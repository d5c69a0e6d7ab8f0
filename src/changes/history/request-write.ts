// Describes a request of the bot as a write in a workload's history.

import { memoizeWeak } from "../../core/async/memoize.ts";
import { at, mapAt, numberAt } from "../../core/json/json.ts";
import { fullName, type KubeObject, type Locator } from "../../core/kube/kube.ts";
import type { CheckedWorkload } from "../../core/records/after-change.ts";
import { type Edit, replicasPath } from "../../core/records/edit.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import { allObjectChanges, type Plan } from "../../core/records/plan.ts";
import { changeStartedAt, isOver, type Request } from "../../core/records/request.ts";
import type { Write, WriteRequest } from "../../core/records/workload-history.ts";
import { editsBetween } from "../../kubernetes/edits.ts";
import { applyManager } from "../../kubernetes/field-managers.ts";
import { changedFields } from "../undo-fields.ts";
import { fieldName, isWithin, toChangedObject } from "./fields.ts";
import { listReceipts } from "./receipts.ts";

/** Beyond this number, the fields count as their common part, such as `spec.template`. */
const maxFields = 30;

/** The check after a large apply asks about each of its workloads several times. Of two changes, the later one counts. */
const indexOf = memoizeWeak(({ changes }: Plan) => {
  const all = allObjectChanges(changes);
  const own = changes.flatMap((one, at) => (one.kind === "object" ? [[fullName(one.object), at] as const] : []));
  return { all, byName: new Map(all.map((one) => [fullName(one.object), one])), positions: new Map(own) };
});

/** Returns null if the request has written nothing that affects the object. `known` saves comparing its sides again. */
export function toWrite(request: Request, object: Locator, known?: Write): Write | null {
  const startedAt = changeStartedAt(request);
  const checked = request.afterChange?.workloads.find((workload) => fullName(workload.object) === fullName(object));
  const own = findChange(request, object);
  const changes = checked === undefined ? [] : indexOf(request.plan).all;
  const change = own ?? changes.find((one) => fullName(one.object) === checked?.through) ?? changes[0];
  const progress = findProgress(request, object);
  if (startedAt === null || change === undefined || progress === "none") return null;
  const fields = known?.fields.length ? known.fields : fieldNames(change);
  if (fields.length === 0 && checked === undefined && change.object.kind.kind !== "Secret") return null;
  const { spec, replicas } = checked ?? {};
  return {
    at: startedAt,
    endedAt: request.endedAt,
    object: toChangedObject(change.object),
    fields: progress === "written" ? fields : [],
    effect: findEffect(change, fields, checked),
    ...(isScaleUp(change, fields) && { addsReplicas: true }),
    ...(spec && progress === "written" && { left: { spec, ...(replicas !== undefined && { replicas }) } }),
    request: summarize(request, checked, own),
  };
}

export const findChange = ({ plan }: Request, object: Locator): PreviewedChange | undefined =>
  indexOf(plan).byName.get(fullName(object));

/** A plan that stopped halfway did not reach all of its objects. A failed upgrade may have reached any. */
export function findProgress(request: Request, object: Locator): "none" | "unsure" | "written" {
  const { changes } = request.plan;
  const own = indexOf(request.plan).positions.get(fullName(object)) ?? -1;
  const steps = request.execution?.steps.filter(({ index }) => own === -1 || index === own) ?? [];
  if (steps.some(({ state }) => state === "written" || state === "found-done")) return "written";
  const isUnsent = steps.every(
    ({ state, index }) => state === "not-started" || (state === "refused" && changes[index]?.kind !== "release"),
  );
  return isUnsent && isOver(request) ? "none" : "unsure";
}

/** Labels and annotations of the object itself change nothing that runs. */
export function contentEdits({ before, after }: PreviewedChange): readonly Edit[] {
  if (after?.kind === "Scale") {
    // A Scale leaves out a zero.
    const [from, to] = [before, after].map((side) => numberAt(side, 0, "spec", "replicas"));
    return editsBetween(from, to, replicasPath);
  }
  const content = (side: KubeObject | null): KubeObject => ({
    spec: mapAt(side, "spec"),
    data: { ...mapAt(side, "data"), ...mapAt(side, "binaryData") },
  });
  const edits = changedFields({ before: content(before), after: content(after) });
  // An owner's labels and checksums in the pod template only follow other fields. A restart has no other.
  const own = edits.filter(({ path }) => path[2] !== "metadata");
  return own.length > 0 ? own : edits;
}

function fieldNames(change: PreviewedChange): readonly string[] {
  // What a sync writes is not in its plan, and the next sync replaces it.
  if (change.deploys !== undefined) return ["sync"];
  const paths = contentEdits(change).map(({ path }) => path);
  const depth = [Number.POSITIVE_INFINITY, 2].find(
    (length) => new Set(paths.map((path) => fieldName(path.slice(0, length)))).size <= maxFields,
  );
  return [...new Set(paths.map((path) => fieldName(path.slice(0, depth ?? 1))))];
}

function isScaleUp({ before, after }: PreviewedChange, fields: readonly string[]): boolean {
  if (fields.join() !== "spec.replicas") return false;
  return numberAt(after, 0, "spec", "replicas") > numberAt(before, 0, "spec", "replicas");
}

export const isReadAtStart = (kind: string): boolean => ["ConfigMap", "Secret", "NetworkPolicy"].includes(kind);

function findEffect(change: PreviewedChange, fields: readonly string[], checked?: CheckedWorkload): Write["effect"] {
  if (fields.join() === "spec.paused") return at(change.after, "spec", "paused") === true ? "none" : "template";
  if (fields.join() === "spec.replicas") return "at-once";
  if (checked === undefined ? fields.some((field) => isWithin(field, "spec.template")) : !checked.keepsTemplate)
    return "template";
  return isReadAtStart(change.object.kind.kind) ? "at-start" : "at-once";
}

function summarize(request: Request, checked?: CheckedWorkload, own?: PreviewedChange): WriteRequest {
  const { id, state, plan, undoes, afterChange } = request;
  const before = checked?.before;
  const reverts = plan.returns?.request ?? undoes?.request ?? plan.applied?.undoes;
  const hadTrouble = !before || before.ready === 0 || before.restarting + before.stuck > 0 || !!before.troubles?.length;
  const changes = indexOf(plan).all;
  const names = [...new Set([...changes, ...(afterChange?.workloads ?? [])].map(({ object }) => object.name))];
  const isListed = names.length <= maxFields && changes.every(({ deploys }) => deploys === undefined);
  const receipts = listReceipts(request);
  return {
    id,
    ...(receipts.length > 0 && { receipts }),
    ...(isListed && { names }),
    ...(changes.some(({ call }) => call.query.fieldManager === applyManager) && { isApply: true }),
    isDone: state === "done",
    isIndirect: own === undefined || !plan.changes.includes(own),
    hasReturn: plan.timed?.wayBack !== undefined && request.timedEnd === undefined,
    wasWell: !hadTrouble && afterChange?.toldBetterAt === undefined,
    ...(reverts && { reverts }),
    ...(before?.lastPodAt !== undefined && { lastPodAt: before.lastPodAt }),
  };
}

// Dry-runs the apply of one object: settles conflicts as the person asked, and finds what the apply can remove.

import { applyPatch } from "../../../changes/drafts/change.ts";
import { canonicalJson } from "../../../core/json/digest.ts";
import type { JsonObject } from "../../../core/json/json.ts";
import { type Call, type KubeObject, type ObjectRef, pathOf } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { detailOf, isRefusal, type Refusal, withHint } from "../../../core/refusal.ts";
import type { FieldConflict } from "../../../core/refusal-details.ts";
import { removedPaths } from "../../../kubernetes/apply-result.ts";
import { applyManager, isOwnConflict } from "../../../kubernetes/field-managers.ts";
import { withoutFields } from "../../../kubernetes/field-path.ts";

/**
 * How to handle fields that others changed: ask the person, take them over, or leave them as they are. `take` also
 * removes those that the manifest lacks. `force` does not, like kubectl's `--force-conflicts`.
 */
export type ConflictMode = "ask" | "take" | "force" | "leave";

export interface ApplyInput {
  readonly ref: ObjectRef;
  readonly body: JsonObject;
  readonly live: KubeObject | null;
  /** Whether to force the apply, which only the person can ask for. */
  readonly force: boolean;
  /** The fields that are taken over from other managers at the person's request. */
  readonly takes: readonly FieldConflict[];
  readonly removes?: Call["removes"];
}

/**
 * A document that sets fields that others changed. Their values are shown only after all documents, and so all secret
 * values, are known.
 */
export interface ConflictingDocument {
  readonly kind: "conflicting";
  readonly ref: ObjectRef;
  readonly live: KubeObject;
  readonly body: JsonObject;
  readonly conflicts: readonly FieldConflict[];
}

type DryRun = { readonly sent: ApplyInput; readonly after: KubeObject | null } | ConflictingDocument | Refusal;

export function applyCall({ ref, body, live, force, removes }: ApplyInput): Call {
  return {
    method: "PATCH",
    path: pathOf(ref),
    query: { fieldManager: applyManager, fieldValidation: "Strict", force: String(force) },
    contentType: applyPatch,
    body,
    guard: live === null ? "create" : "body-metadata",
    ...(removes !== undefined && { removes }),
  };
}

/**
 * Removes as much as the mode allows. If the cluster rejects what is left, as with a manifest that has only a part of
 * the object, the fields stay.
 */
export async function dryRunApply(cluster: Cluster, sent: ApplyInput, mode: ConflictMode): Promise<DryRun> {
  const rejections: Refusal[] = [];
  for (const removes of removalsToTry(sent, mode)) {
    const result = await settleConflicts(cluster, { ...sent, removes }, mode);
    if (!isRefusal(result) || result.code !== "cluster-rejects") return result;
    // The plan must not depend on which try has met a fault.
    if (result.cause === "webhook-unreachable") return result;
    rejections.push(result);
  }

  // The attempt with the fewest faults is the one that blames the manifest alone.
  const rejection = rejections.reduce((best, next) => (countFaults(next) < countFaults(best) ? next : best));
  if (mode === "take" || !removalsToTry(sent, "take").includes("others")) return rejection;

  const taken = await settleConflicts(cluster, { ...sent, removes: "others" }, "take");
  const hint = "The manifest does not fit with fields that others have set. To remove those, add --conflicts take.";
  return isRefusal(taken) ? rejection : withHint(hint, rejection);
}

const countFaults = (refusal: Refusal): number => detailOf(refusal, "field-faults")?.faults.length ?? 0;

/** The widest comes first. One that removes no more than the next is left out. */
function removalsToTry({ live, body }: ApplyInput, mode: ConflictMode): readonly Call["removes"][] {
  const count = (removes?: Call["removes"]): number => removedPaths(live ?? {}, { body, removes }).length;
  const superseded = count("superseded");
  return [
    ...(mode === "take" && count("others") > superseded ? ["others" as const] : []),
    ...(superseded > count() ? ["superseded" as const] : []),
    undefined,
  ];
}

async function settleConflicts(cluster: Cluster, sent: ApplyInput, mode: ConflictMode): Promise<DryRun> {
  const after = await cluster.preview(applyCall(sent));
  if (!isRefusal(after)) return { sent, after };

  const { ref, body } = sent;
  const live = sent.live ?? {};
  const all = detailOf(after, "field-conflicts")?.conflicts ?? [];
  const conflicts = all.filter(({ owner }) => !isOwnConflict(live, owner));
  // Nothing is forced if a conflict names no owner, because the owner could be anybody.
  if (after.code !== "field-conflict" || conflicts.length === 0 || sent.force) return after;

  if (mode === "leave") {
    const fields = conflicts.map(({ field }) => field);
    const reduced = withoutFields(body, fields);
    const isSame = canonicalJson(reduced) === canonicalJson(body);
    return isSame ? after : settleConflicts(cluster, { ...sent, body: reduced }, mode);
  }

  const forced = await settleConflicts(cluster, { ...sent, force: true, takes: conflicts }, mode);
  // Do not ask the person to choose if the cluster would refuse either way.
  return mode === "ask" && !isRefusal(forced) ? { kind: "conflicting", ref, live, body, conflicts } : forced;
}

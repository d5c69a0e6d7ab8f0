// `apply`: plans a server-side apply of manifests of any kind, with a diff for each object.

import { draft } from "../../changes/drafts/change.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { ObjectChange } from "../../core/records/object-change.ts";
import type { Draft } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { document, flag, onOff, parsedFlag } from "../../core/verbs/params.ts";
import { clusterFor } from "../../kubernetes/live/cluster-scope.ts";
import { ownershipFacts } from "../../kubernetes/ownership.ts";
import { applyChange, type ConflictMode, conflictModes, type PreparedDocument } from "./manifests/apply-object.ts";
import { fieldRemarks } from "./manifests/field-remarks.ts";
import { manifestGoals } from "./manifests/goals.ts";
import { checkNoKeptFinalizers } from "./manifests/kept-finalizers.ts";
import { prepareAll } from "./manifests/prepare-all.ts";
import { checkDuplicates, splitStages } from "./manifests/stages.ts";
import { applyTitle } from "./manifests/title.ts";
import { applyUndo } from "./manifests/undo.ts";
import { yamlCoercionNotes } from "./rights/read-as.ts";

interface Facts {
  readonly cluster: string;
  readonly objects: readonly PreparedDocument[];
  /** Notes on values that were parsed differently from how they were typed. */
  readonly readAs: readonly string[];
  /** The manifests that can't be dry-run until `objects` exist, or null. */
  readonly later: string | null;
  readonly laterCount: number;
  readonly hide: Cluster["hide"];
}

const conflictsParam = {
  usage: "take|leave",
  summary: "fields that others changed: take them over and remove those not in the manifest, or leave them as they are",
};

function readConflicts(text: string): ConflictMode | Refusal {
  const conflictMode = conflictModes.find((mode) => mode !== "ask" && text.toLowerCase().startsWith(mode));
  if (conflictMode !== undefined) return conflictMode;
  return refuse(
    "bad-argument",
    `--conflicts must be take or leave, not “${text}”.`,
    "take replaces the fields that others changed; leave keeps them.",
  );
}

export const apply = defineChange({
  name: "apply",
  intent: "apply",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: [{ listed: true, verbs: ["patch", "create"] }],
  summary: "Apply YAML manifests, with a diff first",
  examples: [
    "apply",
    "apply --cluster staging",
    "apply --cluster production --namespace shop because of the new limits",
  ],
  params: {
    manifest: document("YAML or JSON of one or several objects"),
    cluster: flag({ usage: "CLUSTER", summary: "which cluster" }),
    namespace: flag({ usage: "NAMESPACE", summary: "for objects without a namespace" }),
    conflicts: parsedFlag(conflictsParam, readConflicts),
    forceConflicts: onOff("take over the fields that the manifest sets, and remove no other fields of others"),
    noRestart: onOff("don't restart the workloads that use a changed ConfigMap or Secret"),
  },
  needs: ["clusters", "manifests"],
  observe: async ({ clusters, manifests }, args): Promise<Facts | Refusal> => {
    const cluster = clusterFor(clusters, args.cluster);
    if (isRefusal(cluster)) return cluster;
    const documents = await manifests.read(args.manifest);
    if (isRefusal(documents)) return documents;
    const duplicate = checkDuplicates(documents, args.namespace ?? null);
    if (duplicate !== null) return duplicate;
    const stages = await splitStages(cluster, documents, args.namespace ?? null);
    if (isRefusal(stages)) return stages;
    const conflicts = args.conflicts ?? (args.forceConflicts ? "force" : "ask");
    const options = { conflicts, namespace: args.namespace ?? null };
    const parsedManifest = { manifests, text: args.manifest, documents: stages.now };
    const objects = await prepareAll(cluster, parsedManifest, options);
    if (isRefusal(objects)) return objects;
    const readAs = stages.now.flatMap(yamlCoercionNotes);
    const hide: Cluster["hide"] = (value) => cluster.hide(value);
    return {
      cluster: cluster.info.name,
      objects,
      readAs,
      later: stages.laterText,
      laterCount: stages.laterCount,
      hide,
    };
  },
  decide: ({ cluster, objects, readAs, later, laterCount, hide }, args): Draft | Refusal => {
    const changed = objects.filter((object) => !object.unchanged);
    const kept = objects.flatMap((object) => checkNoKeptFinalizers(object) ?? []);
    const remarks = objects.map(fieldRemarks);
    const differences = hide(remarks.flatMap((part) => part.highlights));
    if (changed.length === 0) return kept[0] ?? refuseUnchanged(cluster, objects.length, laterCount, differences);
    const highlights = [...kept.map(({ message }) => message), ...differences];
    const changes: ObjectChange[] = changed.map(applyChange);
    const unchangedCount = objects.length - changed.length;
    const verification = manifestGoals(changed);
    const notes = [
      ...readAs,
      ...hide(remarks.flatMap((part) => part.notes)),
      ...verification.notes,
      ...(unchangedCount > 0 ? [`Unchanged: ${unchangedCount} of ${objects.length} objects.`] : []),
      ...(later === null
        ? []
        : [
            `${laterCount} more need what this creates. They follow as a request of their own, which needs its own approvals.`,
          ]),
    ];
    return draft({
      title: applyTitle(changes, cluster),
      changes,
      ...verification,
      undo: applyUndo(changed, hide),
      risks: [...changed.flatMap(applyRisks), ...remarks.flatMap((part) => part.risks)],
      notes,
      ...(highlights.length > 0 && { highlights }),
      followUp:
        later === null
          ? null
          : {
              verb: "apply",
              args: {
                manifest: later,
                cluster,
                ...(args.namespace === undefined ? {} : { namespace: args.namespace }),
                ...(args.forceConflicts ? { forceConflicts: "" } : {}),
                ...(args.noRestart ? { noRestart: "" } : {}),
                ...(args.conflicts === undefined ? {} : { conflicts: args.conflicts }),
              },
            },
    });
  },
  complete: async (...given) => (await import("./manifests/restarts.ts")).addRestarts(...given),
});

function refuseUnchanged(cluster: string, count: number, laterCount: number, differences: readonly string[]): Refusal {
  if (laterCount > 0) {
    return refuse(
      "no-such-kind",
      `${cluster} does not know the kinds of ${laterCount} documents yet, although their definitions exist.`,
      "Try again in a minute. If it lasts: `/ops get crd`",
    );
  }
  const message = count === 1 ? "The object is" : `All ${count} objects are`;
  const lines = [`Nothing to change: ${message} already like this on ${cluster}.`, ...differences];
  return refuse("already-so", lines.join("\n"), "");
}

function applyRisks(prepared: PreparedDocument): readonly RiskFact[] {
  const ownershipRisks =
    prepared.live === null ? [] : ownershipFacts(prepared.live, fullName(prepared.ref), prepared.neighbours);
  const takeoverRisks = prepared.takes.map(
    (conflict): RiskFact => ({
      kind: "takes-fields",
      level: "medium",
      says: `Takes ${conflict.field} of ${fullName(prepared.ref)} over from ${conflict.owner}.`,
      object: fullName(prepared.ref),
    }),
  );
  return [...ownershipRisks, ...takeoverRisks];
}

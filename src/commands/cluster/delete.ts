// `delete`: deletes objects, each with its uid as a precondition.

import { draft, formatObjectInProse } from "../../changes/drafts/change.ts";
import { listAt } from "../../core/json/json.ts";
import { fullName, kindTitle, type ObjectRef, pathOf, resourceName } from "../../core/kube/kube.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import type { ObjectChange } from "../../core/records/object-change.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { formatList } from "../../core/text/format-list.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { moreTargets } from "../../core/verbs/more-targets.ts";
import { flag, onOff, parsedFlag, target } from "../../core/verbs/params.ts";
import { deployingResources } from "../../kubernetes/affected/apps.ts";
import { deletesDeployed } from "../../kubernetes/gitops/cascade.ts";
import { type Live, requireCluster } from "../../kubernetes/live/live.ts";
import { noNeighbours } from "../../kubernetes/live/neighbours.ts";
import { normalizeObject } from "../../kubernetes/normalise.ts";
import { ownershipFacts } from "../../kubernetes/ownership.ts";
import { selectorParams } from "../../kubernetes/selectors/typed.ts";
import { checkNotDeleting, listAbsent, readObjects } from "./deletion/objects.ts";
import { deletionUndo } from "./deletion/undo.ts";

interface Facts {
  readonly objects: readonly Live[];
  readonly hide: Cluster["hide"];
}

const maxDeleted = 50;
const deletionWithinMs = 10 * minuteMs;

export const deleteObject = defineChange({
  name: "delete",
  intent: "delete",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  // Recovery needs `patch` to bump the object's version.
  access: [{ listed: true, verbs: ["delete", "patch"] }],
  summary: "Delete objects, by name or by selector",
  examples: [
    "delete job/report-2026-11-20",
    "delete production:shop/configmap/old-flags because nothing reads it",
    "delete pods -l app=checkout -n shop",
  ],
  params: {
    target: target({ kinds: [], scope: "object", label: "Object", summary: "the object, with its kind" }),
    others: moreTargets(maxDeleted, "more objects; or the names, after a kind"),
    // Dispatch replaces these five with the names of the objects that they select.
    selector: { ...selectorParams.selector, summary: "those with these labels, as app=checkout" },
    fieldSelector: { ...selectorParams.fieldSelector, summary: "those with these fields, as status.phase=Failed" },
    all: onOff("all of this kind in the namespace"),
    allNamespaces: onOff("select in every namespace"),
    filename: flag({ usage: "FILE", summary: "the objects of a manifest that you paste or attach; also -f" }),
    force: onOff("remove a pod at once, without waiting for its node to stop it"),
    gracePeriod: flag({ usage: "0", summary: "as in kubectl; only 0, with --force" }),
    cascade: parsedFlag({ usage: "background|orphan", summary: "orphan keeps a workload's pods" }, readCascade),
  },
  needs: ["clusters"],
  observe: async ({ clusters }, args): Promise<Facts | Refusal> => {
    const objects = checkGracePeriod(args) ?? (await readObjects(clusters, args));
    if (isRefusal(objects)) return objects;

    const cluster = requireCluster(clusters, args.target.cluster);
    return isRefusal(cluster) ? cluster : { objects, hide: (value) => cluster.hide(value) };
  },
  decide: ({ objects, hide }, args) => {
    const undeletable = objects.find(({ ref }) => !ref.kind.verbs.includes("delete"));
    if (undeletable !== undefined) {
      const message = `${fullName(undeletable.ref)} can't be deleted: the API server does not support it for this kind.`;
      return refuse("wrong-kind", message, "");
    }
    const keepsOwned = args.cascade === "orphan";
    // A namespace, a definition or an app takes its contents with it, whatever the call asks for.
    if (keepsOwned && !objects.every(({ ref }) => ["apps", "batch"].includes(ref.kind.group)))
      return refuse(
        "bad-value",
        "--cascade orphan is only for built-in workloads, Jobs and CronJobs.",
        "Nothing was requested.",
      );
    const skipped = objects.flatMap((live) => checkNotDeleting(live, args) ?? []);
    const left = objects.filter((live) => checkNotDeleting(live, args) === null);
    if (left.length === 0 && skipped[0] !== undefined) return skipped[0];
    const absent = listAbsent(objects, args);
    const about = ({ ref }: Live, line: string) => (left.length === 1 ? line : `${ref.name}: ${line}`);
    const keptApps = left.filter((live) => isApp(live) && !deletesDeployed(live.object));
    const highlights = keptApps.map((live) =>
      about(live, "What it deploys is not deleted, and stops following its source."),
    );
    if (absent.length > 0) highlights.push(`Left out, since they don't exist: ${formatList(absent, 5)}.`);
    if (keepsOwned) highlights.push("Pods and other owned objects stay, without their owner.");
    const waits = left.flatMap((live) => finalizerNotes(live).map((note) => about(live, note)));
    if (args.force) highlights.push(...waits);
    return draft({
      title: `${args.force ? "Force-delete" : "Delete"} ${formatObjects(left.map(({ ref }) => ref))}`,
      changes: left.map((live) => deleteChange(live, args)),
      goals: left.map(({ ref }) => ({ kind: "gone", object: ref })),
      undo: deletionUndo(left, hide),
      risks: left.flatMap(({ object, ref }) => ownershipFacts(object, fullName(ref), noNeighbours)),
      notes: [...(args.force ? [] : waits), ...skipped.map(({ message }) => `Left out: ${message}`)],
      ...(highlights.length > 0 && { highlights }),
      verifyWithinMs: deletionWithinMs,
    });
  },
});

interface Options {
  readonly force: boolean;
  readonly gracePeriod: string | undefined;
  readonly cascade: Cascade | undefined;
}

type Cascade = "background" | "orphan";

/** `true` and `false` are kubectl's older spellings. */
function readCascade(text: string): Cascade | Refusal {
  if (/^(?:background|true)$/i.test(text)) return "background";
  if (/^(?:orphan|false)$/i.test(text)) return "orphan";
  return refuse("bad-value", `--cascade takes background or orphan, not “${text}”.`, "Without it, it is background.");
}

function checkGracePeriod({ force, gracePeriod }: Options): Refusal | null {
  if (gracePeriod === undefined || (gracePeriod === "0" && force)) return null;
  const hint = "Leave it out, and each pod gets its own grace period.";
  return refuse("bad-argument", "--grace-period takes only 0, together with --force.", hint);
}

function deleteChange({ object, ref }: Live, { force, cascade }: Options): ObjectChange {
  const propagationPolicy = cascade === "orphan" ? "Orphan" : "Background";
  const options = { propagationPolicy, ...(force && { gracePeriodSeconds: 0 }) };
  return {
    kind: "object",
    object: ref,
    operation: "delete",
    call: {
      method: "DELETE",
      path: pathOf(ref),
      query: {},
      contentType: "application/json",
      body: { apiVersion: "v1", kind: "DeleteOptions", ...options },
      guard: "delete-preconditions",
    },
    before: normalizeObject(object),
  };
}

const isApp = ({ ref }: Live): boolean => deployingResources.includes(resourceName(ref));

function formatObjects([first, ...others]: readonly ObjectRef[]): string {
  if (first === undefined) return "nothing";
  if (others.length === 0) return `${kindTitle(first.kind)} ${formatObjectInProse(first)}`;
  const what = others.every((ref) => resourceName(ref) === resourceName(first)) ? first.kind.resource : "objects";
  const namespace = others.every((ref) => ref.namespace === first.namespace) ? first.namespace : null;
  return formatObjectInProse({ ...first, namespace, name: `${others.length + 1} ${what}` });
}

function finalizerNotes({ object }: Live): readonly string[] {
  const finalizers = listAt(object, "metadata", "finalizers");
  return finalizers.length === 0 ? [] : [`The deletion waits for its finalizers: ${finalizers.join(", ")}.`];
}

// Decides whether a write came from outside: not from the bot, and not from what owns the object.
// A field manager's name is only a claim, so this is a notice and not a control.

import { at, listAt, mapAt, textAt } from "../../../../core/json/json.ts";
import { readGrantId } from "../../../../core/kube/installation.ts";
import { exactName, type Locator } from "../../../../core/kube/kube.ts";
import type { RecentChange, WriteDetails } from "../../../../core/ports/recent-changes.ts";
import { isPending, releaseIn } from "../../../../core/records/helm.ts";
import { objectChanges } from "../../../../core/records/plan.ts";
import type { Request } from "../../../../core/records/request.ts";
import { isRefusal } from "../../../../core/refusal.ts";
import { minuteMs } from "../../../../core/time/duration.ts";
import { applyManager } from "../../../../kubernetes/field-managers.ts";
import { claimedHelmRelease, ownerClaims } from "../../../../kubernetes/gitops/claimed-owners.ts";
import { listsObject, targetCluster } from "../../../../kubernetes/gitops/inventory.ts";
import { readScaler } from "../../../../kubernetes/live/scaler.ts";
import {
  appKindOfManager,
  isControllerManager,
  isHelmManager,
  isInteractiveManager,
} from "../../../../kubernetes/manager-names.ts";
import { parseAppSync } from "../releases/app-syncs.ts";
import { type ChangeReader, findRequests, formatName, locateApp, readApp } from "../releases/change-check.ts";
import { findApp, helmHistory } from "../releases/owners.ts";

export type Write = RecentChange & { readonly write: WriteDetails };

/**
 * Kubernetes records no manager for a deletion, a removed field or some scalings. Owners get this long to show that
 * they made the change.
 */
export const ownerSettleMs = 3_000;
/** If an owner was active this close to such a write, the write is attributed to the owner. */
const ownerActivityMs = 30_000;

/** `all` holds the other writes in the namespace. */
export async function isOutside(
  changeCheck: ChangeReader,
  change: Write,
  object: Locator,
  all: readonly Write[],
): Promise<boolean> {
  const { by, write } = change;
  const metadata = mapAt(write.outline, "metadata");
  const isByHand = by !== null && isInteractiveManager(by);
  const isDependent = listAt(metadata, "ownerReferences").length > 0 || readGrantId(mapAt(metadata, "labels")) !== null;
  if (!isByHand && isDependent && (by !== null || !isScaledToZero(change))) return false;
  if (!isByHand && isScaling(change) && (await isByAutoscaler(changeCheck, change, object))) return false;
  if (by !== null && by !== applyManager) return true;
  if ((await findRequests(changeCheck, object, change.at)).some((request) => requestMadeWrite(request, change, object)))
    return false;
  if (by !== null || isScaledToZero(change)) return true;
  return !(await isByOwner(changeCheck, change, object, all));
}

const isScaling = ({ to, write }: Write): boolean => to !== undefined && write.fieldCount === 1;
const isScaledToZero = (change: Write): boolean => isScaling(change) && change.to === "0";

/** The bot's `apply` has kubectl's manager name, so only the stored request tells the two apart. */
function requestMadeWrite({ plan, execution }: Request, { what, by, kind, write }: Write, object: Locator): boolean {
  if (releaseIn(plan.changes) !== undefined) return by === null;
  const calls = objectChanges(plan.changes).filter((change) => exactName(change.object) === exactName(object));
  if (what === "deleted") return calls.some(({ call }) => call.method === "DELETE");
  const version = textAt(write.outline, "metadata", "resourceVersion");
  const steps = execution?.steps ?? [];
  if (steps.some((step) => step.resourceVersion === version || step.state === "intended" || step.state === "unknown"))
    return true;
  // An apply takes up to three writes, and metadata alone can't distinguish those from other changes.
  const isIndistinct = write.isFound || kind === "ConfigMap" || kind === "Secret";
  return isIndistinct && calls.some(({ call }) => call.query.fieldManager === applyManager);
}

/** The watch may receive a write this much later. */
const maxWatchDelayMs = 5_000;

/** An autoscaler reports its own scaling at once, so well within `ownerSettleMs`. */
async function isByAutoscaler(
  { cluster }: ChangeReader,
  change: Write,
  { kind, namespace, name }: Locator,
): Promise<boolean> {
  const { by, from, to } = change;
  const time = { notBefore: change.at - maxWatchDelayMs, notAfter: change.at };
  const scaling = { kind: kind.kind, name, from: Number(from), to: Number(to), by, ...time };
  return (await readScaler(cluster, namespace, scaling)) === "autoscaler";
}

async function isByOwner(
  changeCheck: ChangeReader,
  change: Write,
  object: Locator,
  all: readonly Write[],
): Promise<boolean> {
  const { outline } = change.write;
  const annotations = Object.keys(mapAt(outline, "metadata", "annotations"));
  if (annotations.some((key) => key.endsWith("/hook"))) return true;
  const [claim] = ownerClaims(outline, object);
  if (claim !== undefined) {
    const appRef = await findApp(changeCheck, claim, object);
    // If this cluster doesn't have the app's kind, the app is in another cluster.
    const app = (await locateApp(changeCheck, appRef)) === null ? "hidden" : await readApp(changeCheck, appRef);
    if (app === "gone" || (app !== "hidden" && at(app.object, "metadata", "deletionTimestamp"))) return true;
    if (app === "hidden") return isPartOfOwnerBatch(changeCheck, change, object, all);
    const sync = parseAppSync(app.object);
    // A self-heal that follows the change did not make it.
    const maySyncHaveMadeIt =
      sync !== null && sync.startedAt <= change.at && (sync.isNews || app.object.kind !== "Application");
    if (maySyncHaveMadeIt && (sync.state === "running" || change.at - sync.startedAt < ownerActivityMs)) return true;
    const target = targetCluster(changeCheck.deps.clusters.all(), app.ref.cluster, app.object);
    return change.what === "deleted" && app.object.kind !== "HelmRelease" && !listsObject(app.object, target, object);
  }
  const release = claimedHelmRelease(outline);
  if (release === null) {
    const managers = listAt(outline, "metadata", "managedFields").map((entry) => textAt(entry, "manager"));
    // Controllers also clean up the objects that only they have written. A workload is still worth a message.
    return object.kind.group === "" && managers.length > 0 && managers.every(isControllerManager);
  }
  const history = await helmHistory(changeCheck, release);
  if (history === null) return isPartOfOwnerBatch(changeCheck, change, object, all);
  const [head] = history.heads;
  if (head === undefined || head.status === "uninstalled" || isPending(head.status)) return true;
  return head.createdAt <= change.at && change.at - head.createdAt < 2 * minuteMs && isHelmManager(head.manager);
}

/** A fallback for when the owner's record can't be read: a sync, an upgrade or an uninstall seldom touches only one object. */
async function isPartOfOwnerBatch(
  changeCheck: ChangeReader,
  change: Write,
  object: Locator,
  all: readonly Write[],
): Promise<boolean> {
  // The owner's write of the same object is a self-heal.
  const isNearby = (other: RecentChange): boolean =>
    Math.abs(other.at - change.at) < ownerActivityMs &&
    other.namespace === change.namespace &&
    formatName(other) !== formatName(change);
  const ownerName = ({ write: { outline } }: Write): string =>
    claimedHelmRelease(outline)?.name ??
    (textAt(outline, "metadata", "annotations", "argocd.argoproj.io/tracking-id").split(":")[0] ||
      (ownerClaims(outline, object)[0]?.name ?? ""));
  if (all.some((other) => other.by === null && isNearby(other) && ownerName(other) === ownerName(change))) return true;
  const recent = await changeCheck.cluster.changes({ since: change.at - ownerActivityMs, namespace: change.namespace });
  const managers = listAt(change.write.outline, "metadata", "managedFields").map((entry) => textAt(entry, "manager"));
  const isOwner = (by: string): boolean =>
    managers.includes(by) && (isHelmManager(by) || appKindOfManager(by) !== null);
  return !isRefusal(recent) && recent.changes.some((other) => isNearby(other) && isOwner(other.by ?? ""));
}

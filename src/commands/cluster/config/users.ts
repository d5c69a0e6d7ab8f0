// Works out who uses the changed keys of a ConfigMap, and how each of them gets the new values.

import { rolloutBlocker } from "../../../changes/drafts/rollout.ts";
import { at, textAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { ConfigUser, UserEffect } from "../../../core/records/config-users.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { rolloutState } from "../../../kubernetes/argo-rollout.ts";
import { hasEnded, type PodOwner } from "../../../kubernetes/config-maps/pod-owners.ts";
import { editsByManifest } from "../../../kubernetes/edits.ts";
import { controllerReference } from "../../../kubernetes/gitops/claimed-owners.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { isRollout } from "../../../kubernetes/live/rollouts.ts";
import { hasOwnPods } from "../../../kubernetes/live/workload-ref.ts";
import { findUses, readsKey, sourceKind, type Use } from "../../../kubernetes/relations/config-map-uses.ts";
import { isReloadedFor } from "../../../kubernetes/reloader.ts";
import type { RestartChoice } from "./restart-choice.ts";

export interface ConfigChange {
  /** For a manifest, it may be a Secret. */
  readonly configMap: Live;
  /** Reloader restarts nothing for a new object. */
  readonly isCreated?: boolean;
  /** The keys that get another value in the cluster. */
  readonly keys: readonly string[];
  /** The values go into a ConfigMap with a new name, and this one stays as it is. */
  readonly isRenamed: boolean;
  /** What the upgrade or the commit changes. */
  readonly byOwner: readonly PreviewedChange[];
  readonly restart: RestartChoice;
}

export interface FoundUser extends PodOwner {
  readonly effect: UserEffect;
  /** How it reads the changed keys. Empty if it is only restarted with their users. */
  readonly ways: readonly Use["way"][];
  /** For the effect `blocked`: why, as a sentence. */
  readonly blocker?: string;
  /** For a pod: its controller, as `KIND NAME`. */
  readonly controller?: string;
}

export const findOwnUses = ({ template }: PodOwner, { ref, object }: Live): readonly Use[] =>
  findUses(template.spec, sourceKind(object)).filter(({ configMap }) => configMap === ref.name);

export function toConfigUser({ ref, object, effect, controller, holder }: FoundUser): ConfigUser {
  const hash = isRollout(ref) && { hash: rolloutState(object).hash };
  return { object: ref, effect, ...(controller && { controller }), ...(holder && { holder: holder.ref }), ...hash };
}

/** Sorted, and with one pod for each controller, so that the digest does not depend on pods that come and go. */
export function findUsers(owners: readonly PodOwner[], change: ConfigChange): readonly FoundUser[] {
  const holders = owners.flatMap(({ holder }) => (holder === undefined ? [] : [fullName(holder.ref)]));
  const found = owners.flatMap((owner) => {
    const isHolder = holders.includes(fullName(owner.ref));
    return isHolder && !hasOwnPods(owner.object) ? [] : (toUser(owner, change, isHolder) ?? []);
  });
  const byName = new Map(found.map((user) => [user.controller ?? `${user.ref.kind.kind} ${user.ref.name}`, user]));
  return [...byName].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, user]) => user);
}

function toUser(owner: PodOwner, change: ConfigChange, isHolder: boolean): FoundUser | null {
  const uses = findOwnUses(owner, change.configMap);
  const ways = [...new Set(uses.filter((use) => change.keys.some((key) => readsKey(use, key))).map(({ way }) => way))];
  const cause = findOtherCause(owner, change);
  const { kind } = owner.ref.kind;
  if (kind === "Job" && cause !== "reloader" && hasEnded(owner.object)) return null;
  if (ways.length === 0 && (cause === null || (kind === "CronJob" && cause === "owner"))) return null;
  const reference = kind === "Pod" ? controllerReference(owner.object) : undefined;
  const controller = reference && { controller: `${textAt(reference, "kind")} ${textAt(reference, "name")}` };
  const user = { ...owner, ways, ...controller };
  const effect = findEffect(user, { ...change, cause, isHolder });
  return typeof effect === "string" ? { ...user, effect } : { ...user, effect: "blocked", ...effect };
}

/** Who changes its pod template, apart from the bot. A checksum changes only where the chart is rendered again. */
function findOtherCause(owner: PodOwner, change: ConfigChange): "owner" | "reloader" | null {
  const { ref } = owner.holder ?? owner;
  if (ref.kind.kind === "Pod") return null;
  const planned = change.byOwner.find((other) => fullName(other.object) === fullName(ref));
  const path = ref.kind.kind === "CronJob" ? ["spec", "jobTemplate"] : ["spec", "template"];
  const edits = planned && editsByManifest(at(planned.before, ...path), at(planned.after, ...path), []);
  const isByOwner = edits !== undefined && edits.length > 0 && planned?.runsAlready !== true;
  const isUpdated = change.keys.length > 0 && !change.isRenamed && !change.isCreated;
  const reloads = isUpdated && isReloadedFor(owner, change.configMap.object);
  // A run that Reloader starts must be decided, whatever else changes.
  if (reloads && (!isByOwner || ref.kind.group === "batch")) return "reloader";
  return isByOwner && ref.kind.kind !== "Job" ? "owner" : null;
}

interface Situation extends ConfigChange {
  readonly cause: "owner" | "reloader" | null;
  /** It is the Deployment of a Rollout's `workloadRef`. */
  readonly isHolder: boolean;
}

function findEffect(
  { ref, object, template, ways }: Omit<FoundUser, "effect">,
  { cause, isRenamed, restart, isHolder }: Situation,
): UserEffect | { readonly blocker: string } {
  const { kind, group } = ref.kind;
  if (group === "batch" && cause === "reloader") return "reloader-run";
  const endsByItself = kind === "Job" || (kind === "Pod" && textAt(template, "spec", "restartPolicy") !== "Always");
  const isRefreshed = ways.every((way) => way === "volume") && !isRenamed;
  if (endsByItself) return isRefreshed ? "files" : "keeps";
  if (isRenamed && cause === null) return { blocker: "It names the ConfigMap with its old hash." };
  if (kind === "CronJob") return "next-run";
  const blocker = findBlocker({ ref, object }, isHolder && cause === null);
  if (cause !== null) return blocker === null ? cause : { blocker };
  if (restart !== "all" && isRefreshed) return "files";
  if (restart === "none") return "keeps";
  if (blocker === null) return "restart";
  return isRefreshed ? "files" : { blocker };
}

function findBlocker({ ref, object }: Live, isHolder: boolean): string | null {
  if (ref.kind.kind === "Pod") return "The bot restarts only workloads.";
  return isHolder ? "Its restart would start a release of its Rollout." : rolloutBlocker(object);
}

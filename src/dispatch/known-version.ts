// Checks that this replica's version knows a request's verb, since two versions share the store during an upgrade.

import { scalesSeveral } from "../changes/scaled.ts";
import { pluginOfVerb } from "../core/config/plugins.ts";
import { at } from "../core/json/json.ts";
import { helmUpgradeVerb, isReinstallation, releaseIn } from "../core/records/helm.ts";
import { type Plan, settingChanges } from "../core/records/plan.ts";
import { findRecordedAccess } from "../core/records/recorded-access.ts";
import type { Request } from "../core/records/request.ts";
import { findSql } from "../core/records/sql.ts";
import type { AnyAction } from "../core/verbs/action.ts";
import type { Deps } from "./deps.ts";
import { findVerb } from "./hooks.ts";

/** Returns why the request must wait for another version, or null if this one can run it. */
export function versionMismatch(deps: Pick<Deps, "verbs" | "features">, request: Request): string | null {
  const { invocation, plan, state } = request;
  const action = findVerb(deps, invocation.verb);
  // Another replica may have the plugin's file. A started request has no expiry, so it must not wait for one.
  if (pluginOfVerb(invocation.verb) !== null)
    return state === "approved" ? (action?.unavailable?.message ?? null) : null;
  if (action !== undefined && plan.schema <= planSchema(action, plan)) return null;
  return `waiting for a replica of another version: this one does not know this “${invocation.verb}”`;
}

/**
 * An older replica would replan another verb's Helm upgrade as a patch, and would make a timed edit without its return.
 * It can neither set nor end a freeze of one workload, and would run SQL in another zone, as another role or without its undo.
 * It does not know recorded roles, and would scale only the first of several workloads.
 * It would take the return of an uninstalled revision for done. So each of these makes a plan's schema one higher.
 */
export function planSchema({ name, schema = 1 }: AnyAction, plan: Pick<Plan, "changes" | "timed" | "returns">): number {
  const isEditViaHelm = name !== helmUpgradeVerb && releaseIn(plan.changes)?.action === "upgrade";
  const isOfWorkload = settingChanges(plan.changes).some(({ before, after }) => at(after ?? before, "workload"));
  const isNewerSql = findSql(plan.changes)?.format !== undefined;
  const isTimed = (plan.timed ?? plan.returns) !== undefined;
  const isRecorded = findRecordedAccess(plan.changes) !== null;
  const isOfSeveral = scalesSeveral({ verb: name, changes: plan.changes });
  const isBroughtBack = isReinstallation(releaseIn(plan.changes));

  const newer = [isEditViaHelm, isOfWorkload, isNewerSql, isTimed, isRecorded, isOfSeveral, isBroughtBack];
  return schema + newer.filter(Boolean).length;
}

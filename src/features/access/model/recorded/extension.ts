// Plans more time for the grant of a recorded role, with the checks of a new grant.

import { grantKinds, recordedGrantChange } from "../../../../changes/grants/grant-objects.ts";
import { expandRules, sameRules } from "../../../../core/kube/compare-rules.ts";
import type { RightsRule } from "../../../../core/kube/rights.ts";
import type { Ports } from "../../../../core/ports/index.ts";
import type { Grant, RoleConfig } from "../../../../core/records/access.ts";
import type { EffectChange, Plan } from "../../../../core/records/plan.ts";
import { isRecordedRole } from "../../../../core/records/recorded-access.ts";
import { isRefusal, type Refusal, refuse } from "../../../../core/refusal.ts";
import { requireCluster } from "../../../../kubernetes/live/live.ts";
import { formatRegrantHint } from "../find-grant.ts";
import { rightsLines } from "../rights.ts";
import { checkRecordedPlace } from "./check-place.ts";
import { describeRecording } from "./draft.ts";

export interface RecordedExtension {
  readonly change: EffectChange;
  readonly rules: readonly RightsRule[];
  readonly gains: readonly string[];
  readonly limits: readonly string[];
}

/** Returns null if neither the grant nor its role is recorded. `approved` is the grant's own plan. */
export async function observeRecordedExtension(
  { clusters, grants, people }: Pick<Ports, "clusters" | "grants" | "people">,
  { grant, role, approved }: { readonly grant: Grant; readonly role: RoleConfig; readonly approved: Plan },
): Promise<RecordedExtension | Refusal | null> {
  const { id, recordedIn, beneficiary } = grant;
  if (recordedIn === undefined && !isRecordedRole(role)) return null;

  const refuseChanged = (what: string): Refusal =>
    refuse("grant-over", `${id} can't be extended: ${what} has changed.`, formatRegrantHint(grant));
  // Shells go by the rules that were approved first, so the card could not show other ones.
  const isSameRole = isRecordedRole(role) && sameRules(role.rules ?? [], approved.access?.rules ?? []);
  if (recordedIn === undefined || !isSameRole) return refuseChanged(`the role ${role.name}`);

  const holder = await people.person(beneficiary.userId);
  if (isRefusal(holder)) return holder;

  const names = grants.clusterNamesOf(holder, recordedIn.cluster);
  if (names === null || names.user !== beneficiary.clusterUser) return refuseChanged(`the sign-in of ${holder.name}`);

  const cluster = requireCluster(clusters, recordedIn.cluster);
  if (isRefusal(cluster)) return cluster;

  const namespace = recordedIn.namespace ?? "";
  const place = await checkRecordedPlace(grants, cluster, { role, namespace, names });
  if (isRefusal(place)) return place;

  const kinds = await grantKinds(cluster);
  if (isRefusal(kinds)) return kinds;

  const spec = { id, cluster: cluster.info.name, kinds, role, namespace, installation: grants.catalogue.installation };
  return {
    change: recordedGrantChange(spec, { user: names.user, isExtension: true }),
    rules: place.rules,
    gains: rightsLines(expandRules(place.rules, namespace)),
    limits: describeRecording(place.enforced),
  };
}

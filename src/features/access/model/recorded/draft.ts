// Plans the grant of a recorded role. It has no objects: the bot opens each shell as the holder, in an approved group.

import type { DraftParts } from "../../../../changes/drafts/change.ts";
import { type GrantKinds, grantKinds, recordedGrantChange } from "../../../../changes/grants/grant-objects.ts";
import type { ClusterName } from "../../../../core/ids.ts";
import { expandRules } from "../../../../core/kube/compare-rules.ts";
import type { Installation } from "../../../../core/kube/installation.ts";
import type { Cluster } from "../../../../core/ports/clusters.ts";
import type { Beneficiary, PlannedAccess } from "../../../../core/records/access.ts";
import { isRefusal, type Refusal } from "../../../../core/refusal.ts";
import { formatDuration } from "../../../../core/time/duration.ts";
import type { Enforced } from "../enforced.ts";
import { formatGrantScope, type GrantTerms, requestIdOfGrant, startText } from "../grant-draft.ts";
import { type OverlappingGrants, refuseAlreadyHeld } from "../grant-overlap.ts";
import type { Grants, RecordedWish } from "../port.ts";
import { rightsLines } from "../rights.ts";
import { formatStreamLine, type StreamLine } from "../stream-line.ts";
import { checkRecordedPlace, type RecordedPlace } from "./check-place.ts";
import { checkServesShellLine } from "./shell-line.ts";

interface RecordedRequest extends RecordedWish {
  readonly beneficiary: Beneficiary;
  readonly run: StreamLine | undefined;
  readonly notBefore: number | null;
  readonly held: OverlappingGrants;
}

export interface RecordedFacts extends RecordedRequest, RecordedPlace {
  readonly kind: "recorded";
  readonly cluster: ClusterName;
  readonly kinds: GrantKinds;
  readonly installation: Installation;
}

export async function observeRecorded(
  grants: Grants,
  cluster: Cluster,
  wish: RecordedRequest,
): Promise<RecordedFacts | Refusal> {
  const place = await checkRecordedPlace(grants, cluster, wish);
  if (isRefusal(place)) return place;

  const unserved = wish.run === undefined ? null : checkServesShellLine(wish.role, wish.run, wish.namespace);
  if (unserved !== null) return unserved;

  const kinds = await grantKinds(cluster);
  if (isRefusal(kinds)) return kinds;

  const { installation } = grants.catalogue;
  return { kind: "recorded", ...wish, ...place, cluster: cluster.info.name, kinds, installation };
}

export function recordedDraft(facts: RecordedFacts, terms: Omit<GrantTerms, "beneficiary">): DraftParts | Refusal {
  const { role, cluster, namespace, names, beneficiary, rules, run, notBefore } = facts;
  const where = formatGrantScope(cluster, namespace);
  const same = facts.held.lasting.find(
    (grant) =>
      grant.credential === "recorded" &&
      grant.role === role.name &&
      grant.where === where &&
      grant.beneficiary.clusterUser === names.user,
  );
  if (same !== undefined) return refuseAlreadyHeld(`${beneficiary.name} already has ${role.name} in ${where}`, same);

  const { lengthMs, commandContext } = terms;
  const id = requestIdOfGrant(commandContext);
  const access: PlannedAccess = {
    kind: "grant",
    grant: id,
    role: role.name,
    beneficiary,
    credential: "recorded",
    where,
    lengthMs,
    rules,
    gains: rightsLines(expandRules(rules, namespace)),
    probe: null,
  };
  // The holder is sent the highlights after this one.
  const requestedFor =
    run === undefined
      ? []
      : [`Requested for: ${formatStreamLine(run, namespace)}\nThe grant is not limited to that line.`];

  return {
    title: `Grant ${beneficiary.name} ${role.name} in ${where} for ${formatDuration(lengthMs)}${startText(notBefore)}`,
    changes: [recordedGrantChange({ ...facts, id }, { user: names.user, isExtension: false })],
    goals: [{ kind: "effect", change: 0 }],
    undo: { kind: "none", because: `it ends by itself. To end it earlier: \`/ops revoke ${id}\`` },
    notes: [`${role.title}. The time counts from when the access starts.`],
    highlights: [...requestedFor, ...describeRecording(facts.enforced)],
    verifyWithinMs: 60_000,
    access,
    ...(notBefore !== null && { notBefore }),
  };
}

/** The sentences for the card. */
export function describeRecording({ isKnown }: Enforced): readonly string[] {
  const lines = [
    "The bot records what each shell prints, and cuts it when the grant ends. A process that a shell has started may go on.",
    "The grant gives nothing to the holder's own kubectl.",
  ];
  if (!isKnown) lines.push("The bot can't read whether enforcement is on there. If it is, it may refuse these shells.");
  return lines;
}

// Builds the draft plan of a cluster grant: its objects, its goals and the notes for approvers.
// An extension is decided like a grant of the whole time, so that no rule can forget extensions.

import type { DraftParts } from "../../../changes/drafts/change.ts";
import { accountNames, type GrantKinds, grantChanges } from "../../../changes/grants/grant-objects.ts";
import { asClusterName, type RequestId } from "../../../core/ids.ts";
import type { ClusterNames } from "../../../core/kube/access.ts";
import type { Installation } from "../../../core/kube/installation.ts";
import type { RightsRule } from "../../../core/kube/rights.ts";
import type { Person } from "../../../core/person.ts";
import type { Beneficiary, Credential, PlannedAccess, RoleConfig } from "../../../core/records/access.ts";
import { formatReason } from "../../../core/records/agent-names.ts";
import type { Goal } from "../../../core/records/plan.ts";
import { formatDuration } from "../../../core/time/duration.ts";
import { plainTime } from "../../../core/time/plain-time.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { describeLimits, type Enforced } from "./enforced.ts";
import type { GainedRights } from "./rights.ts";
import { formatStreamLine, type StreamLine } from "./stream-line.ts";

const readBackWithinMs = 60_000;

export interface GrantFacts {
  readonly kind: "cluster";
  readonly role: RoleConfig;
  readonly credential: Credential;
  readonly cluster: string;
  readonly beneficiary: Beneficiary;
  readonly namespace: string | null;
  readonly accountNamespace: string;
  readonly installation: Installation;
  readonly grantee: Person;
  readonly names: ClusterNames;
  readonly kinds: GrantKinds;
  readonly rules: readonly RightsRule[];
  readonly gained: GainedRights;
  readonly enforced: Enforced;
  /** The line that the holder wants to run. */
  readonly run: StreamLine | undefined;
  readonly notBefore: number | null;
}

export interface GrantTerms {
  readonly lengthMs: number;
  readonly commandContext: CommandContext;
  readonly beneficiary: Beneficiary;
}

export function grantDraft(facts: GrantFacts, { lengthMs, commandContext, beneficiary }: GrantTerms): DraftParts {
  const { role, credential, cluster, namespace, names, notBefore, gained } = facts;
  const id = requestIdOfGrant(commandContext);
  const subject = credential === "token" ? accountNames(id, facts.accountNamespace) : names;
  const changes = grantChanges({
    id,
    cluster: asClusterName(cluster),
    kinds: facts.kinds,
    role,
    credential,
    namespace,
    lengthMs,
    accountNamespace: facts.accountNamespace,
    installation: facts.installation,
    subject: names,
    reason: formatReason(commandContext.person, commandContext.reason),
  });
  const where = formatGrantScope(cluster, namespace);
  const probe = gained.accesses[0] === undefined ? null : { cluster, subject, access: gained.accesses[0] };
  const access: PlannedAccess = {
    kind: "grant",
    grant: id,
    role: role.name,
    beneficiary,
    credential,
    where,
    lengthMs,
    probe,
    rules: facts.rules,
    gains: gained.lines,
  };
  const highlights = [...describeRun(facts), ...describeLimits(facts.rules, facts.enforced)];
  return {
    title: `Grant ${beneficiary.name} ${role.name} in ${where} for ${formatDuration(lengthMs)}${startText(notBefore)}`,
    changes,
    goals: grantGoals(changes, probe),
    undo: { kind: "none", because: `it ends by itself. To end it earlier: \`/ops revoke ${id}\`` },
    notes: grantNotes(facts),
    ...(highlights.length > 0 && { highlights }),
    verifyWithinMs: readBackWithinMs,
    access,
    ...(notBefore === null ? {} : { notBefore }),
  };
}

export const formatGrantScope = (cluster: string, namespace: string | null): string =>
  namespace === null ? `all of ${cluster}` : `${namespace} on ${cluster}`;

export function requestIdOfGrant(commandContext: CommandContext): RequestId {
  if (commandContext.requestId === undefined)
    throw new Error("a grant is planned for a request, whose id its objects carry");
  return commandContext.requestId;
}

export const startText = (notBefore: number | null): string =>
  notBefore === null ? "" : ` from ${plainTime(notBefore)}`;

/** Goals: every object exists as approved, and the cluster allows one action that it denied before. */
function grantGoals(changes: ReturnType<typeof grantChanges>, probe: PlannedAccess["probe"]): readonly Goal[] {
  const present = changes.map((change): Goal => ({ kind: "present", object: change.object }));
  const binding = changes.at(-1)?.object;
  if (probe === null || binding === undefined) return present;
  const { subject, access } = probe;
  return [...present, { kind: "access", object: binding, subject, access: access }];
}

/** One highlight, which must come first: the holder is sent those after it. */
function describeRun({ run, namespace }: GrantFacts): readonly string[] {
  if (run === undefined) return [];
  return [`Requested for: ${formatStreamLine(run, namespace)}\nThe grant is not limited to that line.`];
}

function grantNotes({ role, credential, grantee, gained, names, beneficiary }: GrantFacts): readonly string[] {
  return [
    `${role.title}. The time counts from when the access starts.`,
    credential === "token"
      ? `${grantee.name} gets a token, shown once in the browser. The cluster itself ends it.`
      : `${grantee.name} uses their own credentials, as ${names.user}.`,
    ...(beneficiary.isMapped
      ? ["The name is from access.clusterUsers. Rights that their groups give them are unknown."]
      : []),
    ...(gained.isCompared ? [] : ["The role has too many rights to compare with today's, so all of them are listed."]),
  ];
}

// Builds the draft plan of a cluster grant: its objects, its goals and the notes for approvers.
// An extension is decided like a grant of the whole time, so that no rule can forget extensions.

import type { DraftParts } from "../../../changes/drafts/change.ts";
import { accountNames, type GrantKinds, grantChanges } from "../../../changes/grants/grant-objects.ts";
import { asClusterName, type RequestId } from "../../../core/ids.ts";
import type { ClusterNames } from "../../../core/kube/access.ts";
import type { Installation } from "../../../core/kube/installation.ts";
import type { RightsRule } from "../../../core/kube/rights.ts";
import type { Person } from "../../../core/person.ts";
import {
  type Beneficiary,
  type Credential,
  isBinding,
  type PlannedAccess,
  type RoleConfig,
} from "../../../core/records/access.ts";
import { formatReason } from "../../../core/records/agent-names.ts";
import type { Goal } from "../../../core/records/plan.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { formatDuration } from "../../../core/time/duration.ts";
import { plainTime } from "../../../core/time/plain-time.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { type GrantScope, listGains, listLimits } from "./grant-scopes.ts";
import { formatStreamLine, type StreamLine } from "./stream-line.ts";

const readBackWithinMs = 60_000;
const wholeGrantText = "It is one grant: if it fails or is removed in one of these namespaces, it ends in all of them.";

export interface GrantFacts {
  readonly kind: "cluster";
  readonly role: RoleConfig;
  readonly credential: Credential;
  readonly cluster: string;
  readonly beneficiary: Beneficiary;
  readonly scopes: readonly GrantScope[];
  /** If set, `scopes` have only the first of their gains. */
  readonly approvedGains: readonly string[] | null;
  readonly accountNamespace: string;
  readonly installation: Installation;
  readonly grantee: Person;
  readonly names: ClusterNames;
  readonly kinds: GrantKinds;
  readonly rules: readonly RightsRule[];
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
  const { role, credential, cluster, scopes, names, notBefore } = facts;
  const namespaces = scopes.map(({ namespace }) => namespace);
  const id = requestIdOfGrant(commandContext);
  const subject = credential === "token" ? accountNames(id, facts.accountNamespace) : names;
  const changes = grantChanges({
    id,
    cluster: asClusterName(cluster),
    kinds: facts.kinds,
    role,
    credential,
    namespaces,
    lengthMs,
    accountNamespace: facts.accountNamespace,
    installation: facts.installation,
    subject: names,
    reason: formatReason(commandContext.person, commandContext.reason),
  });
  const where = formatGrantScope(cluster, ...namespaces);
  const [gained] = scopes.flatMap(({ gained }) => gained.accesses);
  const probe = gained === undefined ? null : { cluster, subject, access: gained };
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
    gains: facts.approvedGains ?? listGains(scopes),
  };
  const limits = listLimits(
    facts.rules,
    scopes.map(({ enforced }) => enforced),
  );
  const highlights = [...describeRun(facts), ...limits, ...(scopes.length > 1 ? [wholeGrantText] : [])];
  return {
    title: `Grant ${beneficiary.name} ${role.name} in ${where} for ${formatDuration(lengthMs)}${startText(notBefore)}`,
    changes,
    goals: grantGoals(changes, probe, scopes),
    undo: { kind: "none", because: `it ends by itself. To end it earlier: \`/ops revoke ${id}\`` },
    notes: grantNotes(facts),
    ...(highlights.length > 0 && { highlights }),
    verifyWithinMs: readBackWithinMs,
    access,
    ...(notBefore === null ? {} : { notBefore }),
  };
}

/** “shop on production”, “podinfo and shop on production”, or for null “all of production”. */
export function formatGrantScope(cluster: string, ...namespaces: readonly (string | null)[]): string {
  const names = namespaces.filter((namespace) => namespace !== null);
  return names.length === 0 ? `all of ${cluster}` : `${formatList(names)} on ${cluster}`;
}

export function requestIdOfGrant(commandContext: CommandContext): RequestId {
  if (commandContext.requestId === undefined)
    throw new Error("a grant is planned for a request, whose id its objects carry");
  return commandContext.requestId;
}

export const startText = (notBefore: number | null): string =>
  notBefore === null ? "" : ` from ${plainTime(notBefore)}`;

/** Goals: every object exists as approved, and with each binding the cluster allows an action, if possible a new one. */
function grantGoals(
  changes: ReturnType<typeof grantChanges>,
  probe: PlannedAccess["probe"],
  scopes: readonly GrantScope[],
): readonly Goal[] {
  const present = changes.map((change): Goal => ({ kind: "present", object: change.object }));
  if (probe === null) return present;

  const bindings = changes.map(({ object }) => object).filter(isBinding);
  const allowed = bindings.map((object, index): Goal => {
    const access = scopes[index]?.gained.accesses[0] ?? { ...probe.access, namespace: object.namespace };
    return { kind: "access", object, subject: probe.subject, access };
  });
  return [...present, ...allowed];
}

/** One highlight, which must come first: the holder is sent those after it. */
function describeRun({ run, scopes }: GrantFacts): readonly string[] {
  if (run === undefined) return [];
  return [
    `Requested for: ${formatStreamLine(run, scopes[0]?.namespace ?? null)}\nThe grant is not limited to that line.`,
  ];
}

function grantNotes({ role, credential, grantee, scopes, names, beneficiary }: GrantFacts): readonly string[] {
  const isCompared = scopes.every(({ gained }) => gained.isCompared);
  return [
    `${role.title}. The time counts from when the access starts.`,
    credential === "token"
      ? `${grantee.name} gets a token, shown once in the browser. The cluster itself ends it.`
      : `${grantee.name} uses their own credentials, as ${names.user}.`,
    ...(beneficiary.isMapped
      ? ["The name is from access.clusterUsers. Rights that their groups give them are unknown."]
      : []),
    ...(isCompared ? [] : ["The role has too many rights to compare with today's, so all of them are listed."]),
  ];
}

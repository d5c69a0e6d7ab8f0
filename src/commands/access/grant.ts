// `grant`: plans temporary access for the requester or somebody else.
// The access needs approval, and a component other than the bot ends it in the cluster.

import { draft } from "../../changes/drafts/change.ts";
import { findAccessRole } from "../../changes/grants/catalogue-role.ts";
import { grantKinds } from "../../changes/grants/grant-objects.ts";
import { checkGrantLength, chooseCredential, parseGrantStart } from "../../changes/grants/grant-time.ts";
import { retypePart } from "../../core/hint.ts";
import { exactName } from "../../core/kube/kube.ts";
import { type Person, toPersonRef } from "../../core/person.ts";
import type { RoleConfig } from "../../core/records/access.ts";
import type { Draft } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { formatDurationArg } from "../../core/time/duration.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { namespacesOf, spellNamespaces } from "../../core/verbs/more-namespaces.ts";
import { flag, parsedFlag, parsedWord, place, type Target, withKeyword, word } from "../../core/verbs/params.ts";
import { readDuration } from "../../core/verbs/read-args.ts";
import { checkMayGiveLine, checkServesLine } from "../../features/access/model/check-line.ts";
import { type GrantFacts, grantDraft } from "../../features/access/model/grant-draft.ts";
import {
  type MembershipFacts,
  membershipDraft,
  observeMembership,
} from "../../features/access/model/grant-membership.ts";
import { findOverlappingGrants, refuseAlreadyHeld } from "../../features/access/model/grant-overlap.ts";
import {
  checkTakesNamespaces,
  findApprovedGains,
  readScopes,
  readSharedRules,
} from "../../features/access/model/grant-scopes.ts";
import { identifyGrantee, lookUpGrantee, readPerson } from "../../features/access/model/grantee.ts";
import {
  type OperateFacts,
  observeOperate,
  operateDraft,
  operateScopeOf,
} from "../../features/access/model/operate.ts";
import { observeRecorded, type RecordedFacts, recordedDraft } from "../../features/access/model/recorded/draft.ts";
import { readRunFlag, type StreamLine, spellRunFlag } from "../../features/access/model/stream-line.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { createGrants } from "../cluster/rights/access.ts";

const forParam = { usage: "DURATION", summary: "how long: 30m, 2h", formSummary: "" };
const fromParam = { usage: "TIME", summary: "start later: 18:00, 2026-12-23T18:00, “18:00 Europe/Berlin”" };
const asParam = { usage: "CREDENTIAL", summary: "binding (the person's own credentials) or token" };
const runParam = { usage: "LINE", summary: "the kubectl line that you need it for; you get it back, ready to run" };

export const grant = defineChange({
  name: "grant",
  intent: "grant",
  usableBy: ["agents"],
  stops: false,
  schema: 1,
  access: createGrants,
  summary: "Grant temporary access",
  examples: [
    "grant @U0BEN0001 read-logs on shop for 2h because of the failing checkout",
    "grant me read-logs on production:shop/ for 30m --as token because of the migration",
    "grant me read-logs on shop for 1h --from 18:00 because of tonight's release",
    "grant me read-logs on shop,data for 1h because of the failing export",
  ],
  params: {
    person: parsedWord({ usage: "PERSON", summary: "@somebody, or me" }, readPerson),
    role: word({ usage: "ROLE", summary: "one of the configured roles" }),
    on: withKeyword(
      "on",
      place({
        summary: "namespaces with commas, or a cluster; for a role with operate also a workload; none in other systems",
        takesSeveral: true,
      }),
    ),
    for: withKeyword("for", parsedWord(forParam, readDuration)),
    from: flag(fromParam),
    as: parsedFlag(asParam, (text) => text.toLowerCase()),
    run: parsedFlag(runParam, readRunFlag),
  },
  needs: ["clusters", "people", "grants"],
  observe: async (
    { clusters, people, grants },
    args,
    commandContext,
  ): Promise<GrantFacts | MembershipFacts | RecordedFacts | OperateFacts | Refusal> => {
    const role = findAccessRole(grants.catalogue, args.role);
    if (isRefusal(role)) return role;
    const tooMany = checkTakesNamespaces(role, args);
    if (tooMany !== null) return tooMany;
    const isMembership = role.bound.kind === "membership";
    const place = isMembership ? null : grantPlace(role, args);
    if (isRefusal(place)) return place;
    const credential = chooseCredential(role, args.as);
    if (isRefusal(credential)) return credential;
    const commandFor = (lengthMs: number) => formatGrantCommand(role, { ...args, for: lengthMs }, placeText(args.on));
    const lengthRefusal = checkGrantLength(role, { credential, lengthMs: args.for, commandFor });
    if (lengthRefusal !== null) return lengthRefusal;
    const grantee = await lookUpGrantee(people, args.person, commandContext);
    if (isRefusal(grantee)) return grantee;
    const lineRefusal = args.run === undefined ? null : checkMayGiveLine(role, grantee, commandContext.person);
    if (lineRefusal !== null) return lineRefusal;
    const start = await resolveStartTime(people, args.from, commandContext);
    if (isRefusal(start)) return start;
    const held = await findOverlappingGrants(grants, grantee, { commandContext, notBefore: start, lengthMs: args.for });
    if (place === null) return observeMembership(grants, role, { grantee, notBefore: start, held });
    const scope = operateScopeOf(args.on);
    if (role.operate !== undefined && scope !== null) {
      const wish = {
        role,
        terms: { scope, bounds: role.operate },
        beneficiary: toPersonRef(grantee),
        notBefore: start,
        held,
      };
      return observeOperate({ clusters, grants }, wish);
    }
    const isSelf = grantee.account.userId === commandContext.person.account.userId;
    const identified = await identifyGrantee(grants, grantee, { cluster: place.cluster, role, credential, isSelf });
    if (isRefusal(identified)) return identified;
    const { names } = identified;
    const cluster = requireCluster(clusters, place.cluster);
    if (isRefusal(cluster)) return cluster;
    if (credential === "recorded") {
      const wish = { role, namespace: place.namespace ?? "", ...identified, run: args.run, notBefore: start, held };
      return observeRecorded(grants, cluster, wish);
    }
    const kinds = await grantKinds(cluster);
    if (isRefusal(kinds)) return kinds;
    const namespaces = place.namespace === null ? [null] : namespacesOf(args.on);
    const rules = await readSharedRules(cluster, role, namespaces);
    if (isRefusal(rules)) return rules;
    const approvedGains = findApprovedGains(commandContext.approvedAccess, { rules, names });
    const wish = { role, rules, namespaces, names, lasting: held.lasting, hasGains: approvedGains !== null };
    const scopes = await readScopes(grants, cluster, wish);
    if (isRefusal(scopes)) return scopes;
    const { namespace: accountNamespace, installation } = grants.catalogue;
    const facts: GrantFacts = {
      kind: "cluster",
      role,
      credential,
      cluster: place.cluster,
      scopes,
      approvedGains,
      accountNamespace,
      installation,
      grantee,
      ...identified,
      kinds,
      rules,
      run: args.run,
      notBefore: start,
    };
    return (await checkServesLine(cluster, facts)) ?? facts;
  },
  decide: (facts, args, commandContext): Draft | Refusal => {
    const grantRequest = { lengthMs: args.for, commandContext };
    if (facts.kind === "membership") {
      const planned = membershipDraft(facts, { ...grantRequest, beneficiary: toPersonRef(facts.grantee) });
      return isRefusal(planned) ? planned : draft(planned);
    }
    if (facts.kind === "operate") {
      const planned = operateDraft(facts, grantRequest);
      return isRefusal(planned) ? planned : draft(planned);
    }
    if (facts.kind === "recorded") {
      const planned = recordedDraft(facts, grantRequest);
      return isRefusal(planned) ? planned : draft(planned);
    }
    if (facts.scopes.every(({ gained }) => gained.lines.length === 0)) {
      const message = `${facts.grantee.name} can already do everything that ${facts.role.name} gives there`;
      const [heldBy = null] = facts.scopes.flatMap(({ gained }) => gained.heldBy ?? []);
      return heldBy === null
        ? refuse(
            "already-so",
            `${message}.`,
            args.run === undefined ? "No access is needed." : "Run your line in your own terminal.",
          )
        : refuseAlreadyHeld(message, heldBy);
    }
    return draft(grantDraft(facts, { ...grantRequest, beneficiary: facts.beneficiary }));
  },
});

async function resolveStartTime(
  people: { person(userId: string): Promise<Person | Refusal> },
  text: string | undefined,
  commandContext: { readonly person: Person; readonly requestedAt: number },
): Promise<number | null | Refusal> {
  if (text === undefined) return null;
  // Look up the requester's time zone, so that a later replan by anybody reads the same time.
  const requester = await people.person(commandContext.person.account.userId);
  if (isRefusal(requester)) return requester;
  return parseGrantStart(text, { now: commandContext.requestedAt, zone: requester.zone });
}

interface GrantArgs {
  readonly on: Target;
  readonly person: string;
  readonly for: number;
  readonly as?: string | undefined;
  readonly from?: string | undefined;
  readonly run?: StreamLine | undefined;
}

function grantPlace(role: RoleConfig, args: GrantArgs): { cluster: string; namespace: string | null } | Refusal {
  const target = args.on;
  if (role.scope === "namespace" && target.kind === "namespace")
    return { cluster: target.cluster, namespace: target.namespace };
  if (role.operate !== undefined && target.kind === "object" && target.object.namespace !== null) return target.object;
  if (role.scope === "cluster" && target.kind === "cluster") return { cluster: target.cluster, namespace: null };
  if (target.kind === "everything")
    return refuse(
      "missing-argument",
      `grant needs a place for ${role.name}.`,
      retypePart(formatGrantCommand(role, args, role.scope === "namespace" ? "CLUSTER:NAMESPACE/" : "CLUSTER")),
    );
  return role.scope === "namespace"
    ? refuse(
        "wrong-kind",
        `${role.name} is granted in one namespace.`,
        retypePart(formatGrantCommand(role, args, "CLUSTER:NAMESPACE/")),
      )
    : refuse(
        "wrong-kind",
        `${role.name} is granted on a whole cluster.`,
        retypePart(formatGrantCommand(role, args, "CLUSTER")),
      );
}

/** Formats the command as it was typed, with the given scope. */
function formatGrantCommand(role: RoleConfig, args: GrantArgs, place: string): string {
  const person = args.person === "me" ? "me" : `@${args.person}`;
  const [on, as] = [place === "" ? "" : ` on ${place}`, args.as === undefined ? "" : ` --as ${args.as}`];
  // Without --from, the access would begin at once.
  const from = args.from === undefined ? "" : ` --from ${args.from.replace(/^.* .*$/, '"$&"')}`;
  const run = args.run === undefined ? "" : ` --run "${spellRunFlag(args.run)}"`;
  return `grant ${person} ${role.name}${on} for ${formatDurationArg(args.for)}${from}${as}${run} because REASON`;
}

function placeText(target: Target): string {
  if (target.kind === "object") return exactName(target.object);
  if (target.kind === "namespace") return spellNamespaces(target.cluster, namespacesOf(target));
  return target.kind === "cluster" ? target.cluster : "";
}

// `extend`: gives an active grant more time, up to the limit of its role.
// It needs the same approvals as a new grant.

import { draft, mergePatch } from "../../changes/drafts/change.ts";
import { findAccessRole } from "../../changes/grants/catalogue-role.ts";
import { expiresAfter } from "../../changes/grants/grant-objects.ts";
import { grantStateText } from "../../changes/render/lasting.ts";
import { examplePart, retypePart } from "../../core/hint.ts";
import { type JsonObject, textAt } from "../../core/json/json.ts";
import { expandRules } from "../../core/kube/compare-rules.ts";
import { fieldManager, fullName, type ObjectRef, pathOf } from "../../core/kube/kube.ts";
import type { RightsRule } from "../../core/kube/rights.ts";
import { plainText } from "../../core/messages/plain-text.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import {
  type Beneficiary,
  bindingsOf,
  expiresAfterAnnotation,
  type Grant,
  minTokenMs,
  type PlannedAccess,
  type RoleConfig,
} from "../../core/records/access.ts";
import { membershipChange } from "../../core/records/membership.ts";
import type { ObjectChange } from "../../core/records/object-change.ts";
import type { OperateTerms } from "../../core/records/operate.ts";
import type { Draft, EffectChange, Invocation } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { formatDuration, formatDurationArg } from "../../core/time/duration.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { parsedWord, withKeyword } from "../../core/verbs/params.ts";
import { readDuration } from "../../core/verbs/read-args.ts";
import { findGrant, formatRegrantHint, grantParam, readGrantId } from "../../features/access/model/find-grant.ts";
import { listLimits, readSharedRules } from "../../features/access/model/grant-scopes.ts";
import { identifyHolder } from "../../features/access/model/grantee.ts";
import { observeOperateExtension } from "../../features/access/model/operate.ts";
import { observeRecordedExtension } from "../../features/access/model/recorded/extension.ts";
import { rightsLines } from "../../features/access/model/rights.ts";
import { type Live, requireCluster } from "../../kubernetes/live/live.ts";
import { normalizeObject } from "../../kubernetes/normalise.ts";
import { patchGrants } from "../cluster/rights/access.ts";
import { findRequest } from "../requests/find-request.ts";

const forParam = { usage: "DURATION", summary: "how much longer: 30m, 1h" };

interface Facts {
  readonly grant: Grant;
  readonly beneficiary: Beneficiary;
  readonly role: RoleConfig;
  readonly asked: Invocation;
  readonly objects: readonly Live[];
  readonly rules: readonly RightsRule[];
  /** What enforcement refuses despite the grant, for the card. */
  readonly limits: readonly string[];
  readonly gains: readonly string[];
  /** The one change of a grant that has no objects. */
  readonly change: EffectChange | null;
  readonly operate?: OperateTerms;
}

export const extend = defineChange({
  name: "extend",
  intent: "grant",
  usableBy: ["agents"],
  stops: false,
  schema: 1,
  access: patchGrants,
  summary: "Request more time for active access",
  examples: ["extend r-4k7m2qx for 1h because the migration takes longer"],
  params: {
    grant: parsedWord(grantParam, readGrantId),
    for: withKeyword("for", parsedWord(forParam, readDuration)),
  },
  needs: ["clusters", "grants", "people", "requests"],
  observe: async ({ clusters, grants, people, requests }, args): Promise<Facts | Refusal> => {
    const grant = await findGrant(grants, args.grant);
    if (isRefusal(grant)) return grant;
    if (grant.state !== "active")
      return refuse(
        "grant-over",
        plainText([`${grant.id} can't be extended. `, ...grantStateText(grant)]),
        formatRegrantHint(grant),
      );
    const role = findAccessRole(grants.catalogue, grant.role);
    if (isRefusal(role)) return role;
    const beneficiary = await identifyHolder(grants, people, grant);
    if (isRefusal(beneficiary)) return beneficiary;
    const request = await findRequest(requests, grant.id);
    if (isRefusal(request)) return request;
    const known = { grant, beneficiary, role, asked: request.invocation, objects: [] };
    const approved = request.plan;
    const inBot =
      (await observeOperateExtension({ clusters, grants }, grant, role)) ??
      (await observeRecordedExtension({ clusters, grants, people }, { grant, role, approved }));
    if (inBot !== null) return isRefusal(inBot) ? inBot : { ...known, ...inBot };
    if (grant.membership !== undefined) {
      const change = membershipChange(grant.membership, { before: true, after: true });
      return { ...known, change, rules: [], limits: [], gains: [grant.role] };
    }
    const rules = await currentRules(clusters, grant, role);
    if (isRefusal(rules)) return rules;
    const objects: Live[] = [];
    for (const object of grant.objects) {
      const live = await readGrantObject(clusters, object);
      if (isRefusal(live)) return live;
      objects.push(live);
    }
    const enforced = bindingsOf(grant).map(({ cluster, namespace }) => grants.enforcement(cluster, namespace));
    const limits = listLimits(rules, await Promise.all(enforced));
    const gains = rightsLines(expandRules(rules, grantNamespace(grant)));
    return { ...known, change: null, objects, rules, limits, gains };
  },
  decide: (
    { grant, beneficiary, role, asked, objects, rules, limits, gains, change, operate },
    args,
    { approvedAccess },
  ): Draft | Refusal => {
    // A new plan keeps the end that was asked for, so two requests for one more hour don't add two.
    const totalMs = approvedAccess?.lengthMs ?? grant.lengthMs + args.for;
    if (approvedAccess !== undefined && totalMs <= grant.lengthMs)
      return refuse(
        "already-done",
        `${grant.id} already lasts ${formatDuration(grant.lengthMs)}.`,
        "See it: `/ops grants`",
      );
    if (args.for <= 0) return refuse("too-short", "0s adds no time.", examplePart(`extend ${grant.id} for 30m`));
    if (totalMs > role.maxForMs) return refuseTooLong(grant, role);
    if (grant.credential === "token" && args.for < minTokenMs) return refuseTooShort(grant, args.for);
    const access: PlannedAccess = {
      kind: "extension",
      grant: grant.id,
      role: role.name,
      beneficiary,
      lengthMs: totalMs,
      credential: grant.credential,
      where: grant.where,
      rules,
      probe: null,
      gains,
      ...(operate && { operate }),
    };
    return draft({
      title: `Extend ${grant.id}, ${role.name} of ${grant.beneficiary.name} in ${grant.where}, by ${formatDuration(totalMs - grant.lengthMs)} to ${formatDuration(totalMs)}`,
      changes: change === null ? objects.map((live) => extensionChange(live, totalMs)) : [change],
      goals:
        change === null
          ? objects.map((live) => ({ kind: "present", object: live.ref }))
          : [{ kind: "effect", change: 0 }],
      undo: { kind: "none", because: `it ends by itself. To end it earlier: \`/ops revoke ${grant.id}\`` },
      notes: [
        "The policy decides as for a new grant of the whole length. The time counts from when the access started.",
        ...(grant.credential === "token"
          ? ["The old token keeps its end. A new token for the whole time can be fetched once."]
          : []),
      ],
      ...(limits.length > 0 && { highlights: limits }),
      verifyWithinMs: 60_000,
      access,
      decidedAs: { ...asked, args: { ...asked.args, for: formatDurationArg(totalMs) } },
    });
  },
});

/** Reads with the rights of an approved request, because the holder of a grant may be unable to see its objects. */
async function readGrantObject(clusters: Clusters, ref: ObjectRef): Promise<Live | Refusal> {
  const cluster = requireCluster(clusters, ref.cluster);
  if (isRefusal(cluster)) return cluster;
  const object = await cluster.readToWrite(ref);
  if (isRefusal(object)) return object;
  if (object !== null && textAt(object, "metadata", "uid") === ref.uid) return { object, ref };
  return refuse(
    "grant-over",
    `This grant is broken: somebody deleted its ${fullName(ref)}.`,
    "Request new access: `/ops help grant`",
  );
}

async function currentRules(
  clusters: Clusters,
  grant: Grant,
  role: RoleConfig,
): Promise<readonly RightsRule[] | Refusal> {
  const cluster = requireCluster(clusters, grant.objects.at(-1)?.cluster ?? "");
  const namespaces = bindingsOf(grant).map(({ namespace }) => namespace);
  return isRefusal(cluster) ? cluster : readSharedRules(cluster, role, namespaces);
}

function grantNamespace(grant: Grant): string | null {
  return grant.objects.at(-1)?.namespace ?? null;
}

function refuseTooLong(grant: Grant, role: RoleConfig): Refusal {
  const remainingMs = role.maxForMs - grant.lengthMs;
  return refuse(
    "too-long",
    `${role.name} is limited to ${formatDuration(role.maxForMs)}, and ${grant.id} already has ${formatDuration(grant.lengthMs)}.`,
    remainingMs > 0
      ? `At most: \`/ops extend ${grant.id} for ${formatDuration(remainingMs)}\``
      : `When it has ended: ${formatRegrantHint(grant)}`,
  );
}

/** A token has a minimum lifetime. If the plan runs before the grant ends, at least the added time is left for it. */
function refuseTooShort({ id }: Grant, forMs: number): Refusal {
  return refuse(
    "too-short",
    `${formatDuration(forMs)} is too short: the API server makes no token for less than ${formatDuration(minTokenMs)}.`,
    [retypePart(`extend ${id} for ${formatDuration(minTokenMs)}`), `You can end it early: \`/ops revoke ${id}\``],
  );
}

function extensionChange(live: Live, totalMs: number): ObjectChange {
  const body: JsonObject = { metadata: { annotations: { [expiresAfterAnnotation]: expiresAfter(totalMs) } } };
  return {
    kind: "object",
    object: live.ref,
    operation: "update",
    call: {
      method: "PATCH",
      path: pathOf(live.ref),
      query: { fieldManager, fieldValidation: "Strict" },
      contentType: mergePatch,
      body,
      guard: "body-metadata",
    },
    before: normalizeObject(live.object),
  };
}

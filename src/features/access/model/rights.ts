// Works out which rights of a role a person would gain over those they have today.

import type { Access, ClusterNames } from "../../../core/kube/access.ts";
import { expandRules } from "../../../core/kube/compare-rules.ts";
import type { RightsRule } from "../../../core/kube/rights.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { Grant } from "../../../core/records/access.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { admittedStreams, type Enforced } from "./enforced.ts";
import { findNamedGrant } from "./grant-overlap.ts";

export interface GainedRights {
  readonly accesses: readonly Access[];
  /** One readable line per resource, such as "get, list pods". */
  readonly lines: readonly string[];
  /** A grant that already gives some of the rights for long enough; null if no such temporary grant exists. */
  readonly heldBy: Grant | null;
  /** False if the role has too many rights to check one by one. All of them then count as gained. */
  readonly isCompared: boolean;
}

/** Each right costs one access review, and nobody would read a larger role right by right. */
const maxAccessReviews = 400;
const batchSize = 16;

/** Asks the cluster about each right of the role. A right that ends before the new grant does counts as gained. */
export async function findGainedRights(
  cluster: Cluster,
  subject: ClusterNames,
  role: {
    readonly rules: readonly RightsRule[];
    readonly namespace: string | null;
    readonly lasting: readonly Grant[];
    /** The lasting grant, if any, of the same role in the same scope. */
    readonly same: Grant | null;
    /** Only asks whether anything is gained, so the result may lack later rights. */
    readonly stopsAtFirst: boolean;
  },
): Promise<GainedRights | Refusal> {
  const all = expandRules(role.rules, role.namespace);
  const urls = urlLines(role);
  if (all.length > maxAccessReviews)
    return { accesses: all, lines: [...rightsLines(all), ...urls], heldBy: null, isCompared: false };
  const gained: Access[] = [];
  let heldBy: Grant | null = null;
  for (let at = 0; at < all.length; at += batchSize) {
    const batch = all.slice(at, at + batchSize);
    const answers = await Promise.all(batch.map((access) => cluster.mayDo(subject, access)));
    for (const [index, answer] of answers.entries()) {
      if (isRefusal(answer)) return answer;
      const access = batch[index];
      const grantId = answer.allowed ? findNamedGrant(answer.reason) : null;
      // If several bindings allow it, the cluster names any one of them, perhaps one that ends sooner than another of
      // the same role.
      const lasting = grantId === null ? null : (role.lasting.find(({ id }) => id === grantId) ?? role.same);
      heldBy ??= lasting;
      const isHeld = answer.allowed && (grantId === null || lasting !== null);
      if (!isHeld && access !== undefined) gained.push(access);
    }
    if (role.stopsAtFirst && gained.length > 0) break;
  }
  return { accesses: gained, lines: [...rightsLines(gained), ...urls], heldBy, isCompared: true };
}

/** Somebody who has all of a role's rights still needs its grant to pass the webhook. */
export function withAdmittedStreams(
  gained: GainedRights,
  role: { readonly rules: readonly RightsRule[]; readonly enforced: Enforced; readonly same: Grant | null },
): GainedRights {
  const { rules, enforced, same } = role;
  if (gained.lines.length > 0 || enforced.streams.length === 0 || !enforced.admitsHolders) return gained;
  if (same !== null) return { ...gained, heldBy: same };
  return { ...gained, lines: admittedStreams(rules).map((name) => `create ${name}, which enforcement refuses now`) };
}

/** Formats one line for each resource with its verbs, in the role's order. */
export function rightsLines(accesses: readonly Access[]): readonly string[] {
  const verbs = new Map<string, string[]>();
  for (const access of accesses) {
    const resource = resourceText(access);
    verbs.set(resource, [...(verbs.get(resource) ?? []), access.verb]);
  }
  return [...verbs].map(
    ([resource, all]) => `${all.map((verb) => (verb === "*" ? "every verb" : verb)).join(", ")} ${resource}`,
  );
}

function resourceText({ resource, subresource, group, name }: Access): string {
  const whole = subresource === undefined ? resource : `${resource}/${subresource}`;
  const grouped = group === "" ? whole : `${whole} (${group === "*" ? "every API group" : group})`;
  return name === undefined ? grouped : `${grouped} named ${name}`;
}

/** Non-resource URLs apply only to a cluster-wide binding. They are not compared with the person's current rights. */
function urlLines({ rules, namespace }: { rules: readonly RightsRule[]; namespace: string | null }): readonly string[] {
  if (namespace !== null) return [];
  return rules.flatMap((rule) => rule.nonResourceURLs.map((url) => `${rule.verbs.join(", ")} ${url}`));
}

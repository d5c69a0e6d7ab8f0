// What carries out one change of a plan in an outside system.
import { membershipIn } from "../../core/records/membership.ts";
import type { EffectChange } from "../../core/records/plan.ts";
import type { Effect } from "../../core/ports/effects.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import type { Request } from "../../core/records/request.ts";
import { membershipEffect } from "../../features/access/membership.ts";
import type { Deps } from "../deps.ts";
import { noSuchSystem } from "../plan/prepare.ts";

/** The same key for as long as the request lives, whoever carries it out. */
export function effectOf(
  deps: Pick<Deps, "store" | "accessTargets" | "effects">,
  { id }: Pick<Request, "id">,
  { change, index }: { readonly change: EffectChange; readonly index: number },
): Effect | Refusal {
  const membership = membershipIn(change);
  if (membership !== null) {
    const target = deps.accessTargets.get(change.system);
    return target === null ? noSuchSystem(change.system) : membershipEffect(deps, target, { id, change: membership });
  }
  const system = deps.effects.get(change.system);
  if (system !== null && system.identity !== change.identity)
    return refuse(
      "target-unreachable",
      `“${change.system}” is another server now than the one that was approved.`,
      `Request it again. To see what was approved: \`/ops request ${id}\``,
    );
  return system?.open(change, `${id}-${index}`) ?? noSuchSystem(change.system);
}

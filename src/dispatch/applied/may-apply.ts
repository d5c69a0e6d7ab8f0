// Asks the policy whether a person could request an apply of one object, before the bot reads it for them.

import { decidePolicy } from "../../approvals/policy/policy.ts";
import { toQuestion } from "../../approvals/policy/question.ts";
import { objectPlace } from "../../changes/object-places.ts";
import { type KubeObject, type Locator, labelsOf } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import { toPolicyRequester } from "../../core/policy/question.ts";
import type { Deps } from "../deps.ts";

export type PolicyDeps = Pick<Deps, "policy" | "clock" | "clusters">;

export function mayApply(deps: PolicyDeps, person: Person, ref: Locator, object: KubeObject): boolean {
  const environment = deps.clusters.get(ref.cluster)?.info.environment ?? "";
  const question = toQuestion({
    verb: "apply",
    verbKind: "change",
    args: { cluster: ref.cluster },
    who: toPolicyRequester(person),
    beneficiary: null,
    places: [{ ...objectPlace({ ...ref, uid: "" }), environment, labels: labelsOf(object) }],
    risks: [],
    dryRun: false,
    now: deps.clock.now(),
  });
  return decidePolicy(deps.policy(), question).kind !== "deny";
}

// Asks today's policy whether a pod's namespace or workload is closed, whatever a grant says.

import { decideByRules } from "../../approvals/policy/by-rules.ts";
import { asAgentAndPerson } from "../../approvals/policy/match-agent.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import { execTraits, execVerb } from "../../core/policy/pod-commands.ts";
import type { Place, Question, Rule } from "../../core/policy/policy.ts";
import { toPolicyRequester } from "../../core/policy/question.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { ShellPod } from "./find-pod.ts";

/**
 * A shell needs no rule of its own, so only denials count: those of a free command in the pod, and those of the grant
 * in its namespace. `role` is null while there is no grant.
 */
export function checkNotClosed(deps: Deps, holder: Person, pod: ShellPod, role: string | null): Refusal | null {
  const inForce = deps.policy();
  const rules = inForce.rules.filter((rule) => rule.effect.kind !== "deny" || closesPlace(rule));
  const policy = { ...inForce, rules, freezes: [] };

  const base = { verbKind: "change", who: toPolicyRequester(holder), dryRun: false, now: deps.clock.now() } as const;
  const args = { target: fullName(pod.ref), container: pod.target.container };
  const questions: Question[] = [
    { ...base, verb: execVerb, args, places: pod.places, risks: [execTraits.runsText.risk] },
  ];
  if (role !== null)
    questions.push({ ...base, verb: "grant", args: { role }, places: pod.places.slice(-1).map(asBinding), risks: [] });

  for (const question of questions.flatMap(asAgentAndPerson)) {
    const decision = decideByRules(policy, question);
    if (decision.kind !== "deny" || decision.code !== "denied-by-policy") continue;

    const message = `The rule ${decision.rule} closes ${fullName(pod.ref)} to shells: ${decision.reason}`;
    return refuse("denied-by-policy", message, "No grant changes that.");
  }
  return null;
}

/** A rule for certain hours or states says when access may be requested. Like a freeze, it ends no access. */
function closesPlace({ match }: Rule): boolean {
  const { namespaces, names, labels, withoutLabels = [] } = match;
  const times = [match.hours, match.outside, match.calendars, match.outsideCalendars, match.incident];
  const isPassing =
    times.some((list = []) => list.length > 0) ||
    (match.ci ?? match.quality ?? match.healthy ?? match.notHealthy) !== undefined;

  return !isPassing && [namespaces, names, withoutLabels, Object.keys(labels)].some((list) => list.length > 0);
}

/** Rules see a grant as its binding. */
function asBinding({ cluster, environment, namespace }: Place): Place {
  return { cluster, environment, namespace, kind: "rolebinding.rbac.authorization.k8s.io", name: "", labels: {} };
}

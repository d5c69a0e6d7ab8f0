// Asks today's policy whether a pod's namespace or workload is closed, whatever a grant says.

import { isDeepStrictEqual } from "node:util";
import { readExpression } from "../../approvals/cel/expression.ts";
import { decideByRules } from "../../approvals/policy/by-rules.ts";
import { asAgentAndPerson, withoutAgent } from "../../approvals/policy/match-agent.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import type { Match } from "../../core/policy/match.ts";
import { execTraits, execVerb } from "../../core/policy/pod-commands.ts";
import type { Place } from "../../core/policy/policy.ts";
import { toPolicyRequester } from "../../core/policy/question.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { ShellPod } from "./find-pod.ts";

const readsPlaceOrAgent = /(?<!\bargs)\.(?:namespace|name|labels|agent|client)\b/;
/** No condition of a rule reads the time more finely. */
const minuteMs = 60_000;

/** For each shell's pod, all that the last answer "not closed" depended on. */
const lastOpenFor = new WeakMap<ShellPod, unknown>();

/** For the check in each round. Deciding leaves some 200 kB of garbage, so it is repeated only if its input has changed. */
export function checkStillNotClosed(deps: Deps, holder: Person, pod: ShellPod, role: string): Refusal | null {
  const input = [deps.policy(), toPolicyRequester(holder), role, Math.floor(deps.clock.now() / minuteMs)];
  if (isDeepStrictEqual(input, lastOpenFor.get(pod))) return null;

  const closed = checkNotClosed(deps, holder, pod, role);
  if (closed === null) lastOpenFor.set(pod, input);
  return closed;
}

/**
 * A shell needs no rule of its own, so only denials count: those of a free command in the pod, and those of the grant
 * in its namespace. `role` is null while there is no grant.
 */
export function checkNotClosed(deps: Deps, holder: Person, pod: ShellPod, role: string | null): Refusal | null {
  const base = { verbKind: "change", who: toPolicyRequester(holder), dryRun: false, now: deps.clock.now() } as const;
  const args = { target: fullName(pod.ref), container: pod.target.container };
  const questions = [
    ...asAgentAndPerson({ ...base, verb: execVerb, args, places: pod.places, risks: [execTraits.runsText.risk] }),
  ];
  // No agent has requested the grant.
  if (role !== null) {
    const places = pod.places.slice(-1).map(asBinding);
    questions.push(withoutAgent({ ...base, verb: "grant", args: { role }, places, risks: [] }));
  }

  const inForce = deps.policy();
  for (const question of questions) {
    const rules = inForce.rules.filter(({ effect, match }) => effect.kind !== "deny" || closes(match, question.verb));
    const decision = decideByRules({ ...inForce, rules, freezes: [] }, question);
    if (decision.kind !== "deny" || decision.code !== "denied-by-policy") continue;

    const message = `The rule ${decision.rule} closes ${fullName(pod.ref)} to shells: ${decision.reason}`;
    return refuse("denied-by-policy", message, "No grant changes that.");
  }
  return null;
}

/** A terminal is an agent, so a denial for agents counts wherever it applies. */
function closes(match: Match, verb: string): boolean {
  const { namespaces, names, labels, withoutLabels = [], agent = false } = match;
  const namesPlace = [namespaces, names, withoutLabels, Object.keys(labels)].some((list) => list.length > 0);
  const isOnPlaceOrAgent = namesPlace || agent !== false || readsPlaceOrAgent.test(match.if?.expression ?? "");
  return isOnPlaceOrAgent && !isAboutRequests(match, verb);
}

/** Such a rule says when, why or for how long access may be requested. Like a freeze, it ends no access. */
function isAboutRequests(match: Match, verb: string): boolean {
  const times = [match.hours, match.outside, match.calendars, match.outsideCalendars, match.incident];
  if (times.some((list = []) => list.length > 0)) return true;
  if ((match.for ?? match.ci ?? match.quality ?? match.healthy ?? match.notHealthy) !== undefined) return true;
  if (match.if === undefined) return false;

  const parsed = readExpression(match.if.expression);
  const ofRequests = verb === execVerb ? ["now", "reason"] : ["now", "reason", "args"];
  return parsed.kind !== "bad" && ofRequests.some((name) => parsed.expression.names.has(name));
}

/** Rules see a grant as its binding. */
function asBinding({ cluster, environment, namespace }: Place): Place {
  return { cluster, environment, namespace, kind: "rolebinding.rbac.authorization.k8s.io", name: "", labels: {} };
}

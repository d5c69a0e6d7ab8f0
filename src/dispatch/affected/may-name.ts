// Asks the policy whether a requester may learn the name of an affected object.

import { getQuestions } from "../../approvals/policy/implied.ts";
import { decidePolicy } from "../../approvals/policy/policy.ts";
import type { Person } from "../../core/person.ts";
import { type AffectedPlace, placeKey } from "../../core/policy/affected.ts";
import type { Match } from "../../core/policy/match.ts";
import { toPolicyRequester } from "../../core/policy/question.ts";
import { kindOfResource, objectKinds } from "../decide/may-read.ts";
import type { Deps } from "../deps.ts";

/** Where a rule keeps a part of a kind from the person, this many objects are asked about. The others stay hidden. */
const maxSingleChecks = 200;

/** Make one for each plan: it caches its answers. */
export function nameCheck(deps: Pick<Deps, "policy" | "clock">, person: Person): (place: AffectedPlace) => boolean {
  // The account of a runbook may read more than the person who starts it.
  if (person.runsAs !== undefined) return () => false;
  const wholeKinds = new Map<string, boolean>();
  const namesTargets = deps.policy().rules.some(({ effect, match }) => effect.kind === "deny" && hasArgs(match));
  let checks = 0;
  return (place) => {
    const scope = { ...place, name: "", labels: {} };
    const isOpen = wholeKinds.get(placeKey(scope)) ?? (!namesTargets && mayRead(deps, person, scope));
    wholeKinds.set(placeKey(scope), isOpen);
    return isOpen || (checks++ < maxSingleChecks && mayRead(deps, person, place));
  };
}

/** A question about a whole kind has no such argument, so it would pass these rules. */
const hasArgs = ({ args, if: condition }: Match): boolean =>
  "target" in args || "name" in args || /\bargs\b/.test(condition?.expression ?? "");

/** One of the reads that would show it must be allowed, and none denied. */
function mayRead({ policy, clock }: Pick<Deps, "policy" | "clock">, person: Person, affected: AffectedPlace): boolean {
  const { operation: _, resource, ...place } = affected;
  const gets = getQuestions(place, [resource]);
  const shownBy = objectKinds[kindOfResource(resource) ?? "job"].shownBy;
  const others = [...new Set(["describe", shownBy])].map((verb) => ({ verb, args: gets[1]?.args ?? {} }));
  const base = { who: toPolicyRequester(person), places: [place], risks: [], dryRun: false, now: clock.now() };
  const decisions = [...gets.slice(0, 1), ...others].map(({ verb, args }) =>
    decidePolicy(policy(), { ...base, verb, args, verbKind: "read" }),
  );
  return (
    decisions.some(({ kind }) => kind === "allow") &&
    decisions.every((one) => one.kind !== "deny" || one.code === "no-rule")
  );
}

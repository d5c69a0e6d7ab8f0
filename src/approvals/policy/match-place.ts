// Evaluates a rule's conditions on one place: system, cluster, namespace, kind, name and labels.
// A field that a scope leaves open may have any value.

import { getOwn } from "../../core/get-own.ts";
import type { Match } from "../../core/policy/match.ts";
import type { Place } from "../../core/policy/policy.ts";
import { namesSystemVerbs } from "../../core/policy/rule-verbs.ts";
import { approvalService } from "../../core/records/statement.ts";
import { matchesAnyWildcard, matchesWildcard } from "../../core/text/glob.ts";
import { type Condition, makeCondition, yesOrNo } from "./condition.ts";

export function placeConditions(match: Match, place: Place): readonly Condition[] {
  const conditions: Condition[] = [];
  const isScope = place.name === "";
  const areOpen = isScope || place.labelsKnown === false;
  const check = (what: string, wanted: readonly string[], given: string) => {
    if (wanted.length === 0) return;
    const isOpen = given === "" && (isScope || place.system !== undefined);
    const holds = isOpen && !wanted.includes("*") ? "open" : yesOrNo(matchesAnyWildcard(wanted, given));
    conditions.push(makeCondition(what, isOpen ? "any" : given || "none", wanted, holds));
  };
  conditions.push(...systemConditions(match, place));
  check("cluster", match.clusters, place.cluster);
  check("environment", match.environments, place.environment);
  check("namespace", match.namespaces, place.namespace ?? "");
  check("kind", match.kinds, place.kind);
  check("name", match.names, place.name);
  for (const [label, value] of Object.entries(match.labels)) {
    const given = getOwn(place.labels, label);
    const holds = areOpen ? "open" : yesOrNo(given !== undefined && matchesWildcard(value, given));
    conditions.push(makeCondition(`label ${label}`, areOpen ? "any" : (given ?? "none"), [value], holds));
  }
  for (const label of match.withoutLabels ?? []) {
    const given = getOwn(place.labels, label);
    const holds = areOpen ? "open" : yesOrNo(given === undefined);
    conditions.push({
      description: `label ${label}: ${areOpen ? "any" : (given ?? "none")}; the rule asks for none`,
      holds,
    });
  }
  return conditions;
}

/** A policy never allows a system that was added after it. For a membership, `cluster` also names the system. */
function systemConditions(
  { system: wanted, verbs }: Match,
  { system, kind, cluster, keptIn }: Place,
): readonly Condition[] {
  const given = kind === "membership" ? cluster : system;
  if (wanted !== undefined && keptIn !== undefined && matchesAnyWildcard(wanted, keptIn))
    return [makeCondition("system", keptIn, wanted, "open")];
  // A wildcard in an older rule was not meant to cover the approval service's callers.
  if (system === approvalService && matchesAnyWildcard(wanted ?? [], system) && !wanted?.includes(system))
    return [{ description: `system: ${system}; the rule names it only by a star`, holds: "open" }];
  if (
    kind !== "membership" &&
    system !== undefined &&
    matchesAnyWildcard(wanted ?? [], system) &&
    !namesSystemVerbs(system, verbs)
  )
    return [{ description: `system: ${system}; the rule names none of its verbs`, holds: "open" }];
  if (wanted !== undefined)
    return [
      makeCondition(
        "system",
        given ?? "none",
        wanted,
        yesOrNo(given !== undefined && matchesAnyWildcard(wanted, given)),
      ),
    ];
  return system === undefined ? [] : [{ description: `system: ${system}; the rule names none`, holds: "open" }];
}

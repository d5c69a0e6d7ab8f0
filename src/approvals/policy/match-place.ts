// Evaluates a rule's conditions on one place: system, cluster, namespace, kind, name and labels.
// A field that a scope leaves open may have any value.

import { namesPlugin } from "../../core/config/plugins.ts";
import { getOwn } from "../../core/get-own.ts";
import type { Match } from "../../core/policy/match.ts";
import type { Place } from "../../core/policy/policy.ts";
import { namesSystemVerbs } from "../../core/policy/rule-verbs.ts";
import { sqlTraits } from "../../core/records/sql.ts";
import { approvalService } from "../../core/records/statement.ts";
import { matchesAnyWildcard } from "../../core/text/glob.ts";
import { type Condition, type ConditionResult, makeCondition, yesOrNo } from "./condition.ts";
import { matchLabel, matchName } from "./match-name.ts";
import { databaseConditions, namesDatabases } from "./match-sql.ts";

const roleBinding = "rolebinding.rbac.authorization.k8s.io";

/** Objects whose names differ in punctuation are common, and no file can tell which of them is meant. */
const matchExactly: typeof matchName = (patterns, name) => yesOrNo(matchesAnyWildcard(patterns, name));

const opposite: Readonly<Partial<Record<ConditionResult, ConditionResult>>> = { yes: "no", no: "yes" };

export function placeConditions(match: Match, place: Place): readonly Condition[] {
  const conditions: Condition[] = [];
  const isScope = place.name === "";
  const areLabelsUnknown = isScope || place.labelsKnown === false;
  const check = (label: string, patterns: readonly string[], actual: string, compare = matchExactly) => {
    if (patterns.length === 0) return;
    const isUnknown = actual === "" && (isScope || place.system !== undefined);
    const holds = isUnknown && !patterns.includes("*") ? "open" : compare(patterns, actual);
    const condition = makeCondition(label, isUnknown ? "any" : actual || "none", patterns, holds);
    conditions.push(isUnknown && label === "namespace" ? { ...condition, lacks: label } : condition);
  };
  if (place.system !== sqlTraits.system || !namesDatabases(match)) conditions.push(...systemConditions(match, place));
  conditions.push(...databaseConditions(match, place));
  check("cluster", match.clusters, place.cluster, matchName);
  check("environment", match.environments, place.environment, matchName);
  if (place.isInEveryNamespace && match.namespaces.length > 0 && !match.namespaces.includes("*")) {
    conditions.push(makeCondition("namespace", "all", match.namespaces, "open"));
    // In each of them it does what a RoleBinding does.
    check("kind", match.kinds, matchesAnyWildcard(match.kinds, roleBinding) ? roleBinding : place.kind);
  } else {
    check("namespace", match.namespaces, place.namespace ?? "");
    check("kind", match.kinds, place.kind);
  }
  check("name", match.names, place.name);
  for (const [label, value] of Object.entries(match.labels)) {
    const actual = getOwn(place.labels, label);
    const holds = areLabelsUnknown ? "open" : matchLabel(place.labels, label, value);
    conditions.push(makeCondition(`label ${label}`, areLabelsUnknown ? "any" : (actual ?? "none"), [value], holds));
  }
  for (const label of match.withoutLabels ?? []) {
    const actual = getOwn(place.labels, label);
    const holds = areLabelsUnknown ? "open" : (opposite[matchLabel(place.labels, label, "*")] ?? "open");
    conditions.push({
      description: `label ${label}: ${areLabelsUnknown ? "any" : (actual ?? "none")}; the rule asks for none`,
      holds,
    });
  }
  return conditions;
}

/** A policy never allows a system that was added after it. For a membership, `cluster` also names the system. */
function systemConditions(
  { system: patterns, verbs }: Match,
  { system, kind, cluster, keptIn }: Place,
): readonly Condition[] {
  const actual = kind === "membership" ? cluster : system;
  if (patterns !== undefined && keptIn !== undefined && matchesAnyWildcard(patterns, keptIn))
    return [makeCondition("system", keptIn, patterns, "open")];
  // A wildcard in an older rule was not meant to cover the approval service's callers.
  if (system === approvalService && matchesAnyWildcard(patterns ?? [], system) && !patterns?.includes(system))
    return [{ description: `system: ${system}; the rule names it only by a star`, holds: "open" }];
  if (
    kind !== "membership" &&
    system !== undefined &&
    matchesAnyWildcard(patterns ?? [], system) &&
    !namesSystemVerbs(system, verbs)
  )
    return [{ description: `system: ${system}; the rule names none of its verbs`, holds: "open" }];
  if (patterns !== undefined)
    return [
      makeCondition("system", actual ?? "none", patterns, actual === undefined ? "no" : matchName(patterns, actual)),
    ];
  if (system === undefined || namesPlugin(verbs, system)) return [];
  return [{ description: `system: ${system}; the rule names none`, holds: "open" }];
}

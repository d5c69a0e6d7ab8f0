// Tells which verbs and conditions a comparison of two policies can decide without a real request.

import type { Match } from "../../core/policy/match.ts";
import { isDatabaseVerb } from "../../core/records/sql.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import { readExpression } from "../cel/expression.ts";

export type Verb = Pick<AnyAction, "name" | "kind" | "params" | "system" | "asks" | "runsText">;

const decidedByContent = ["grant", "extend", "run runbook", "rotate", "schedule", "reschedule", "breakglass"];

/** Its decision depends on a role, on steps, on a text, on a database or on another request. */
export const dependsOnContent = ({ name, runsText }: Verb): boolean =>
  runsText !== undefined || isDatabaseVerb(name) || decidedByContent.includes(name);

const basicEdits = ["rollback", "restart", "scale", "set image", "set env", "set resources", "pause", "resume"];
const withKnownObjects = [...basicEdits, "apply", "delete", "run", "cordon", "uncordon"];
const inOtherNamespaces = ["sync", "suspend", "unsuspend", "drain"];

/** Whether the rule asks about objects that only a plan knows, such as the workloads of an app that is synced. */
export function dependsOnPlan({ name, kind, system }: Verb, match: Match): boolean {
  if (system === undefined && (kind !== "change" || withKnownObjects.includes(name))) return false;
  const { kinds, names, labels, withoutLabels = [] } = match;
  const namespaces = system !== undefined || inOtherNamespaces.includes(name) ? match.namespaces : [];
  return [namespaces, kinds, names, Object.keys(labels), withoutLabels].some((list) => list.length > 0);
}

/** Any two such patterns are nested or disjoint, so one value for each of them tries all names. */
export const isNameOrPrefix = (pattern: string): boolean => !pattern.slice(0, -1).includes("*");

/** The keys of `when` that are not decided. A key that this function does not know is one of them. */
export function undecidedKeys(match: Match, verb?: Verb): readonly string[] {
  const isTried = (patterns: readonly string[]) => patterns.every(isNameOrPrefix);
  const decided: Readonly<Record<string, boolean>> = {
    verbs: true,
    verbKinds: true,
    groups: true,
    subjects: true,
    assurance: match.assurance !== "linked-step-up",
    agent: typeof match.agent === "boolean",
    clusters: true,
    environments: true,
    system: verb?.asks === undefined,
    namespaces: isTried(match.namespaces),
    kinds: isTried(match.kinds),
    names: isTried(match.names),
    labels: isTried(Object.values(match.labels)),
    withoutLabels: true,
    if: match.if !== undefined && readsOnlyVerb(match.if.expression),
  };
  const isSet = (value: unknown) => value !== undefined && !["[]", "{}"].includes(JSON.stringify(value));
  return Object.entries(match).flatMap(([key, value]) => (!decided[key] && isSet(value) ? [key] : []));
}

function readsOnlyVerb(text: string): boolean {
  const parsed = readExpression(text);
  return parsed.kind !== "bad" && [...parsed.expression.names].every((name) => name === "verb" || name === "typed");
}

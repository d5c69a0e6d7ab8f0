// Lists the valid values (verbs, groups, clusters and so on) that rules, expressions and test cases may name.

import type { PolicyFacts } from "../../core/config/config.ts";
import { assurances } from "../../core/person.ts";
import { riskKinds } from "../../core/policy/risk.ts";
import { credentials } from "../../core/records/access.ts";
import { sqlKinds } from "../../core/records/sql.ts";
import { weekdays } from "../../core/time/weekdays.ts";
import type { Domain } from "../cel/types.ts";

export const domainNames: Readonly<Record<Domain, string>> = {
  verb: "verb",
  action: "kind of action",
  argument: "argument",
  assurance: "kind of assurance",
  calendar: "calendar",
  cluster: "cluster",
  credential: "credential",
  database: "database",
  environment: "environment",
  group: "group",
  kind: "kind",
  operation: "kind of change",
  risk: "risk fact",
  role: "role",
  schedule: "on-call schedule",
  sql: "kind of SQL",
  system: "system",
  weekday: "weekday",
};

/** Returns null if the values are not known here. */
export function knownValues(domain: Domain, facts: PolicyFacts): readonly string[] | null {
  switch (domain) {
    case "verb":
      return facts.verbs;
    case "action":
      return ["read", "change", "own"];
    case "argument":
      return facts.params === undefined ? null : [...new Set(Object.values(facts.params).flat())].sort();
    case "assurance":
      return assurances;
    case "calendar":
      return (facts.policy.calendars ?? []).map((calendar) => calendar.name);
    case "cluster":
      // For a membership, the outside system takes the place of the cluster.
      return [...facts.clusters.map(({ name }) => name), ...(facts.access?.targets ?? []).map(({ name }) => name)];
    case "credential":
      return credentials;
    case "database":
      return (facts.policy.databases ?? []).map(({ name }) => name);
    case "environment":
      return [...new Set([...facts.clusters, ...(facts.policy.databases ?? [])].map(({ environment }) => environment))];
    case "group":
      return facts.policy.groups.map((group) => group.name);
    case "kind":
      return null;
    case "operation":
      return ["create", "update", "delete"];
    case "risk":
      return Object.keys(riskKinds);
    case "role":
      return facts.access === undefined ? null : facts.access.roles.map((role) => role.name);
    case "schedule":
      return facts.schedules ?? null;
    case "sql":
      return [...sqlKinds, ""];
    case "system":
      return facts.systems === undefined
        ? null
        : [...facts.systems, ...(facts.access?.targets ?? []).map(({ name }) => name)];
    case "weekday":
      return weekdays;
    default:
      return domain satisfies never;
  }
}

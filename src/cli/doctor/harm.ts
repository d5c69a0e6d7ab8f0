// Warns if one person can cause an outage, lose data or open something to the outside without an approval.

import { knownRequesters } from "../../approvals/simulate/who-could-act.ts";
import type { RiskKind } from "../../core/policy/risk.ts";
import { formatList } from "../../core/text/format-list.ts";
import { readMembers } from "./dead-ends.ts";
import { type Check, warn } from "./finding.ts";
import { findOpenRules } from "./runs-at-once.ts";

/** Each verb with the harm that it can do. */
const tried: readonly (readonly [verb: string, risks: readonly RiskKind[]])[] = [
  ["scale", ["outage", "data-loss"]],
  ["delete", ["outage", "data-loss"]],
  ["apply", ["outage", "data-loss", "cannot-start", "network-exposure", "pod-privileged"]],
  ["set env", ["loads-code", "secret-reference"]],
  ["set config", ["rbac-change"]],
];

export const checkHarm: Check = async (context) => {
  const { config } = context;
  const people = knownRequesters(config, (await readMembers(context)) ?? new Map());
  const attempts = tried.flatMap(([verb, risks]) => risks.map((risk) => ({ verb, risk })));

  return config.clusters.flatMap((cluster) => {
    const open = attempts.flatMap(({ verb, risk }) =>
      findOpenRules(config, people, { cluster, namespace: "default", verb, risks: [risk] }).map((rule) => ({
        risk,
        rule,
      })),
    );
    if (open.length === 0) return [];

    const list = (key: "risk" | "rule"): string => formatList([...new Set(open.map((one) => one[key]))], 20);
    return warn(
      `harmful changes in ${cluster.name}`,
      `One person can make a change with ${list("risk")} without an approval (allowed by ${list("rule")}).`,
      "Ask for approvals for each new risk that is not harmless, with “newRisksExcept”. To get a rule for that: countersign init --add jobs --jobs none",
    );
  });
};

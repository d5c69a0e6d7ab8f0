// Formats a plan as JSON; the shape is described in docs/reference/cli.md.

import { explain } from "../approvals/policy/explain.ts";
import { formatNeed } from "../approvals/quorum/format-need.ts";
import { changeDisplay } from "../changes/display/index.ts";
import type { JsonObject } from "../core/json/json.ts";
import type { Decision } from "../core/policy/policy.ts";
import { type Plan, planRemarks } from "../core/records/plan.ts";
import { findSql } from "../core/records/sql.ts";
import type { PlanResult } from "./plan-make.ts";

export function asPlanJson({ plan, decision, caveats }: PlanResult): JsonObject {
  return {
    verb: plan.verb,
    title: plan.title,
    digest: plan.digest,
    policy: decision.policy,
    decision: decisionJson(decision),
    risks: plan.risks.map(({ kind, level, says, object }) => ({ kind, level, says, object })),
    changes: plan.changes.map((change) => changeDisplay(change).json()),
    undo: undoText(plan),
    notes: [...planRemarks(plan), ...caveats],
  };
}

function decisionJson(decision: Decision): JsonObject {
  const because = explain(decision, { rules: "deciding" });
  switch (decision.kind) {
    case "allow":
      return { kind: "allow", rules: decision.rules, because };
    case "approvals":
      return { kind: "approvals", rules: decision.rules, needs: formatNeed(decision.requirement.need), because };
    case "deny":
      return { kind: "deny", code: decision.code, rule: decision.rule, reason: decision.reason, because };
  }
}

export function undoText(plan: Plan): string {
  if (plan.undoIfWorse !== undefined) return `by itself, if it gets worse: ${plan.undoIfWorse.title}`;
  if (plan.undo.kind === "command") return plan.undo.says;
  return findSql(plan.changes)?.savesRows === undefined ? `none: ${plan.undo.because}` : plan.undo.because;
}

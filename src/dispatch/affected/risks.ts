// Gives a deletion the risks of all that is deleted with it. They name kinds, and no object.

import { nameOf, riskFact } from "../../approvals/risks/fact.ts";
import { riskFactsOf } from "../../approvals/risks/risks.ts";
import { fullName } from "../../core/kube/kube.ts";
import { type RiskFact, riskKinds } from "../../core/policy/risk.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Affected } from "../../kubernetes/affected/reader.ts";

const maxKinds = 5;

/** `known` are the plan's own risks. A kind that can't be listed has the risks of an empty object of that kind. */
export function indirectRisks(
  change: PreviewedChange,
  affected: readonly Affected[],
  known: readonly RiskFact[],
): readonly RiskFact[] {
  const deleted = affected.filter(({ effect }) => effect === "delete");
  if (deleted.length === 0) return [];
  const found = deleted.flatMap(({ kind, namespace, name, live }) => {
    if (kind === null) return [];
    const deletion = { ...change, object: { ...change.object, kind, namespace, name }, before: live?.object ?? {} };
    return riskFactsOf([deletion]).map((risk) => ({ ...risk, resource: kind.resource, isSure: name !== "" }));
  });
  const facts = [...Map.groupBy(found, ({ kind }) => kind)].map(([kind, all]) => {
    const sure = all.filter(({ isSure }) => isSure);
    const names = [...new Set((sure.length > 0 ? sure : all).map(({ resource }) => resource))];
    const kinds = `${names.slice(0, maxKinds).join(", ")}${names.length > maxKinds ? " and others" : ""}`;
    if (sure.length === 0) return riskFact(kind, "low", `With ${nameOf(change)}, ${kinds} may be deleted.`, change);
    const level = sure.some((risk) => risk.level === "high") ? "high" : "medium";
    return riskFact(kind, level, `With ${nameOf(change)}, ${kinds} are deleted. ${riskKinds[kind]}`, change);
  });
  const dataLoss = `With ${nameOf(change)}, what it deploys is deleted, with any data that it holds.`;
  return [riskFact("data-loss", "high", dataLoss, change), ...facts.filter(({ kind }) => kind !== "data-loss")]
    .filter(({ kind }) => !known.some((risk) => risk.kind === kind && risk.object === fullName(change.object)))
    .map((fact) => ({ ...fact, catalogued: true, isIndirect: true }));
}

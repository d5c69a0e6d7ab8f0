// Compares the pod template in a past plan with a revision's. The plan may have tags in place of its hidden values.

import { type JsonObject, mapAt } from "../../../core/json/json.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import type { Plan } from "../../../core/records/plan.ts";
import { withoutHash } from "../../../kubernetes/history.ts";
import { isSameNormalized } from "../../../kubernetes/normalise.ts";
import { redactStored } from "../../../kubernetes/redact-diff.ts";

/** Whether this change of the plan gave its workload exactly that template. */
export function setsTemplate(plan: Plan, { object, before, after }: PreviewedChange, template: JsonObject): boolean {
  const forms = plan.isRedacted === true ? [template, redactStored(fullName(object), template)] : [template];
  const hasTemplate = (side: PreviewedChange["after"]): boolean =>
    forms.some((form) => isSameNormalized(withoutHash(mapAt(side, "spec", "template")), form));
  return hasTemplate(after) && !hasTemplate(before);
}

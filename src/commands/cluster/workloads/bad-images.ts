// Warns of an image that did harm the last time that the bot set it in this workload.

import { at } from "../../../core/json/json.ts";
import { fullName, type KubeObject, type ObjectRef } from "../../../core/kube/kube.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import type { PastChange } from "../../../core/ports/past-changes.ts";
import { ownObjectChanges } from "../../../core/records/plan.ts";
import { templateImages } from "../../../kubernetes/history.ts";

const hasImage = (workload: KubeObject | null, image: string): boolean =>
  templateImages(at(workload, "spec", "template")).includes(image);

/** `past` is newest first, so an image that has worked since gets no warning. */
export function badImageRisks(workload: ObjectRef, images: readonly string[], past: readonly PastChange[]): RiskFact[] {
  return [...new Set(images)].flatMap((image): RiskFact[] => {
    const lastChange = past.find(({ plan }) =>
      ownObjectChanges(plan.changes).some(
        ({ object, before, after }) =>
          object.uid === workload.uid && hasImage(after, image) && !hasImage(before, image),
      ),
    );
    if (lastChange?.isUndone !== true && lastChange?.isWorse !== true) return [];
    const message = `${image} made things worse when it was rolled out${lastChange.credit}${lastChange.isUndone === true ? ", and was undone" : ""}.`;
    // Rules that allow `bad-revision` were written for rollbacks, and must not allow this.
    return [{ kind: "bad-revision", level: "high", says: message, object: fullName(workload), catalogued: true }];
  });
}

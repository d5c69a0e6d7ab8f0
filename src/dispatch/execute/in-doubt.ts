// Words the end of a request whose call to a cluster may or may not have landed.

import { fullName, requestAnnotation } from "../../core/kube/kube.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Request } from "../../core/records/request.ts";
import type { ApplyOutcome } from "../handling.ts";
import { patchesStatus } from "./write-change.ts";

export function unknownOutcome(
  change: PreviewedChange,
  { id }: Request,
  why: string,
): Extract<ApplyOutcome, { kind: "stopped" }> {
  if (change.isHidden === true) {
    const message =
      "Outcome unknown for a pod that the requester may not read. Check first what still runs on the node.";
    return { kind: "stopped", outcome: "unknown", message };
  }

  const proof = patchesStatus(change)
    ? ""
    : ` If its annotation ${requestAnnotation} is ${id}, the change was applied.`;
  return {
    kind: "stopped",
    outcome: "unknown",
    message: `Outcome unknown for ${fullName(change.object)}: ${why.replace(/\.$/, "")}. Check first: \`/ops describe ${fullName(change.object)}\`.${proof}`,
  };
}

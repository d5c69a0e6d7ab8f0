// Lets the cluster adapter clean up after a write has succeeded and is recorded.
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { Request } from "../../core/records/request.ts";
import type { ExecutionContext } from "../handling.ts";
import { finishDeadlineMs } from "./context.ts";
import type { WriteResult } from "./write-change.ts";

/**
 * Only a server-side apply leaves something, and only in the last-applied annotation. Its request keeps its locks until
 * that is removed.
 */
export const needsFinishing = ({ call }: PreviewedChange, result: WriteResult): boolean =>
  call.contentType === "application/apply-patch+yaml" && result.kind === "written" && result.hasLastApplied;

export async function finishChange(
  { clusters }: Pick<ExecutionContext, "clusters">,
  request: Request,
  { change }: { readonly change: PreviewedChange },
): Promise<void> {
  const cluster = clusters.get(change.object.cluster);
  await cluster?.finish(change.call, { requestId: request.id, deadlineMs: finishDeadlineMs });
}

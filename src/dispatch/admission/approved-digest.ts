// Tells the admission webhook whether a request's plan was approved.

import type { Store } from "../../core/ports/store.ts";
import type { Request } from "../../core/records/request.ts";

/** Checks the audit log, and does not trust the stored request. One that needed no approvals has the event too. */
export async function isApprovedDigest({ audit }: Store, { id, plan }: Request): Promise<boolean> {
  const records = await audit.list({ request: id, codes: ["request.approved", "breakglass.used"], limit: 100 });
  return records.some(({ digest, outcome }) => outcome === "ok" && digest === plan.digest);
}

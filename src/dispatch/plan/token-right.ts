// Checks that a requester may create the ServiceAccount token that a grant would hand out.
import { type Call, type ObjectRef, pathOf } from "../../core/kube/kube.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { type Change, type Draft, objectChanges } from "../../core/records/plan.ts";
import type { Refusal } from "../../core/refusal.ts";

/** Checks that the requester may create the token after approval. Null if they may, or if the plan gives no token. */
export async function checkMayCreateToken(
  clusters: Clusters,
  draft: Pick<Draft, "access" | "changes">,
): Promise<Refusal | null> {
  const account = draft.access?.credential === "token" ? findTokenObject(draft.changes, "ServiceAccount") : undefined;
  if (account === undefined) return null;
  const call: Call = {
    method: "POST",
    path: `${pathOf(account)}/token`,
    query: {},
    contentType: "application/json",
    body: null,
    guard: "create",
  };
  return (await clusters.get(account.cluster)?.mayWrite(call)) ?? null;
}

export function findTokenObject(changes: readonly Change[], kind: string): ObjectRef | undefined {
  return objectChanges(changes)
    .map(({ object }) => object)
    .find((ref) => ref.kind.kind === kind);
}

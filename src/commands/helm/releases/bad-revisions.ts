// Finds out whether a revision of a Helm release failed or was rolled back.
import type { Helm, RevisionHead } from "../../../core/ports/helm.ts";
import type { PastChanges } from "../../../core/ports/past-changes.ts";
import { isRefusal } from "../../../core/refusal.ts";

interface Release {
  readonly history: readonly RevisionHead[];
  readonly helm: Pick<Helm, "summary">;
}

/** Each step reads a stored revision, which may unpack to 16 MB. */
const maxSteps = 3;

/** Returns a phrase that follows "Revision N" in a sentence, or null for a good revision. */
export async function findProblem(found: Release, head: RevisionHead, past: PastChanges): Promise<string | null> {
  if (head.status === "failed") return "failed";
  const next = found.history.find(({ revision }) => revision === head.revision + 1);
  if (next === undefined) return null;
  const rollbackTarget = await originalRevision(found, next);
  const isRolledBack = rollbackTarget < head.revision && rollbackTarget < (await originalRevision(found, head));
  return isRolledBack ? `was rolled back${await past.creditFor(next.request)}` : null;
}

/** The revision that first had this content. Source: helm pkg/action/rollback.go. */
async function originalRevision(found: Release, head: RevisionHead, steps = maxSteps): Promise<number> {
  const summary = await found.helm.summary(head);
  const copiedRevision = Number(isRefusal(summary) ? 0 : (/^Rollback to (\d+)$/.exec(summary.description)?.[1] ?? 0));
  if (copiedRevision === 0) return head.revision;
  const earlier = found.history.find(({ revision }) => revision === copiedRevision);
  return earlier === undefined || steps === 1 ? copiedRevision : originalRevision(found, earlier, steps - 1);
}

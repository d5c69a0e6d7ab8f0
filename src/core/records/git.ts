// Finds the commit of a plan, and applies its edits to a file.

import type { PreviewedChange } from "./object-change.ts";
import type { CommitChange, CommittedApp, Splice } from "./types/git.ts";

export type * from "./types/git.ts";

/** An app that syncs by itself deploys other people's commits anyway, so only its `bound` parts count. */
export const isBoundToWholeApp = (app: CommittedApp): boolean => app.isSyncedByBot || app.bound === undefined;

export function findCommit(changes: readonly { readonly kind: string }[]): CommitChange | undefined {
  return changes.find((change): change is CommitChange => change.kind === "commit");
}

/** All objects that change once the commit is synced. */
export const committedObjects = ({ objects, waiting }: CommitChange): readonly PreviewedChange[] => [
  ...objects,
  ...waiting.objects,
];

export function applySplices(text: string, splices: readonly Splice[]): string {
  return splices.reduceRight(
    (result, edit) => result.slice(0, edit.offset) + edit.text + result.slice(edit.offset + edit.length),
    text,
  );
}

/** These risks warn that an owner will undo the change, which is not true of a commit. */
export const ownerRisks: readonly string[] = ["gitops-owns", "helm-owns", "kubectl-owns"];

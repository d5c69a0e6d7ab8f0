// The port through which an object's owner, such as a GitOps app, plans a verb's edits in its own way.

import type { Declared, Edits } from "../records/edit.ts";
import type { PreviewedChange } from "../records/object-change.ts";
import type { Draft, Invocation, PlannedChange } from "../records/plan.ts";
import type { Refusal } from "../refusal.ts";
import type { CommandContext } from "../verbs/context.ts";
import type { Clusters } from "./clusters.ts";

export interface DryRunDraft {
  readonly draft: Draft;
  /** The draft's changes, after their dry runs. */
  readonly changes: readonly PlannedChange[];
}

export interface CompletedDraft {
  readonly draft: Draft;
  /** The restarts that follow from the plan, whoever makes them. The plan gets their risks. */
  readonly restarts: readonly PreviewedChange[];
}

export interface OwnerInput {
  readonly invocation?: Invocation | undefined;
  /** The `before` of each edit is the value in the cluster. */
  readonly edits: Edits;
  /** The call that makes the edits in the cluster, or the verb's refusal where the cluster leaves nothing to do. */
  readonly direct: DryRunDraft | Refusal;
  /**
   * Decides the verb again with the owner's values as the present ones. The title, the risks, the undo and
   * `draft.edits` then start from those. Its one change goes from the owner's values to the new ones, and is never sent.
   */
  readonly decideFrom: (declared: Declared) => Promise<DryRunDraft | Refusal>;
  /** The same view of the clusters that the verb has. */
  readonly clusters: Clusters;
  readonly commandContext: CommandContext;
  readonly digestKey: string;
}

/** Returns the owner's draft, or a refusal that suggests an alternative. Returns null if it does not own these fields. */
export type Owner = (input: OwnerInput) => Promise<DryRunDraft | Refusal | null>;

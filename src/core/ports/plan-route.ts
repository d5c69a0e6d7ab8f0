// The port through which a feature turns a verb's direct change into a change by its owner.

import type { Draft, PlannedChange } from "../records/plan.ts";
import type { Refusal } from "../refusal.ts";
import type { CommandContext } from "../verbs/context.ts";
import type { VerbTraits } from "../verbs/verb-traits.ts";
import type { Clusters } from "./clusters.ts";

export interface DryRunDraft {
  readonly draft: Draft;
  /** The draft's changes, after their dry runs. */
  readonly changes: readonly PlannedChange[];
}

export interface RouteInput extends DryRunDraft {
  readonly intent: VerbTraits["intent"];
  /** As the verb sees them. */
  readonly clusters: Clusters;
  readonly commandContext: CommandContext;
  readonly digestKey: string;
}

/** Returns the draft that it was given where the change stays direct. */
export type PlanRoute = (input: RouteInput) => Promise<DryRunDraft | Refusal>;

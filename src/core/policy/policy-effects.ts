// The sentences that tell approvers what a change of the policy does.

import type { Text } from "../messages/message.ts";

/** An access role whose rights change. */
export interface RoleEffect {
  readonly name: string;
  /** The lines say all that changes in it. */
  readonly isWhole: boolean;
  /** How the rights that it gains let its holder get more, such as "it reads Secrets". */
  readonly powers: readonly string[];
}

/** They follow from the two policies, so the plan's digest leaves them out. */
export interface PolicyEffects {
  readonly easier: readonly Text[];
  /** Neither surely easier nor surely harder, such as other approvers. */
  readonly other: readonly Text[];
  /** What could not be computed, and why. */
  readonly unknown: readonly Text[];
  readonly harder: readonly Text[];
  /** The lines of `easier` and `other` that add members to an approving group. Earlier versions stored none. */
  readonly newApprovers?: readonly Text[];
  /** Earlier versions stored none. */
  readonly roles?: readonly RoleEffect[];
}

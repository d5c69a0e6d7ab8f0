// The sentences that tell approvers what a change of the policy does.

import type { Text } from "../messages/message.ts";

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
}

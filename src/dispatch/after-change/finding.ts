// Types that the judgements after a change share.

import type { ChangeVerdict } from "../../core/records/after-change.ts";
import type { RequestState } from "../../core/records/request.ts";

export type Finding = Pick<ChangeVerdict, "kind" | "says" | "brief">;

/** Where a check stands in time. */
export interface Moment {
  readonly now: number;
  /** Before the first write. */
  readonly startedAt: number;
  /** null while it rolls out. */
  readonly endedAt: number | null;
  readonly state: RequestState;
  readonly windowMs: number;
  /** The window is over. */
  readonly isFinal: boolean;
}

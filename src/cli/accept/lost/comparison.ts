// The two stores whose difference a restore has lost.
import type { StoreReader } from "../../../store/backup/replaced.ts";

export interface Comparison {
  readonly replaced: StoreReader;
  /** The restored store. A bot may have reset it already. */
  readonly present: StoreReader;
  readonly now: number;
}

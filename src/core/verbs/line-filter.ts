// Defines the greps at the start of a pipe, for a read that searches more lines than its answer can hold.

import type { Refusal } from "../refusal.ts";

/** It must get only redacted lines. `kept` has the indexes of the matches and of the lines around them. */
export type LineFilter = (
  lines: readonly string[],
) => Promise<{ readonly kept: readonly number[]; readonly matched: number | null } | Refusal>;

// Judges a workload's history: which writes still hold, and which may have done its harm. Pure.

import type { RequestId } from "../../core/ids.ts";
import type { HarmOnset, History, Write } from "../../core/records/workload-history.ts";
import { listTimedValues, type TimedFacts, type TimedValue } from "./expired.ts";
import { findStanding, type Standing } from "./fields.ts";
import { type FieldReturn, judgeReturn, type ReturnFacts } from "./returns.ts";
import { findSuspects } from "./suspects.ts";

interface Blame {
  /** Oldest first. */
  readonly suspects: readonly Write[];
  /** The one write that explains the harm. The bot acts on no other. */
  readonly cause: Write | null;
}

/** Each part is worked out when it is asked for. */
export interface Judgement {
  /** What a timed edit of this object still owes, for each of its fields. */
  returns(facts: ReturnFacts): readonly FieldReturn[];
  /** The values that it has or had only for a time. */
  timedValues(facts: Pick<TimedFacts, "live" | "past">): readonly TimedValue[];
  /** Whether the request's fields still have its values. */
  standing(id: RequestId): Standing;
  blame(harm: HarmOnset, windowMs: number): Blame;
}

export function judgeHistory(history: History): Judgement {
  const { writes, droppedUntil = 0 } = history;
  return {
    returns: (facts) => judgeReturn({ ...facts, writes, owed: history.owed }),
    timedValues: (facts) => listTimedValues({ ...facts, name: history.id, owed: history.owed }),
    standing(id) {
      const write = writes.find(({ request }) => request?.id === id);
      return write === undefined ? { kind: "holds", by: [] } : findStanding(write, writes);
    },
    blame(harm, windowMs) {
      const suspects = findSuspects(writes, harm, windowMs);
      const isSure = suspects.length === 1 && droppedUntil + windowMs < harm.from;
      return { suspects, cause: isSure ? (suspects[0] ?? null) : null };
    },
  };
}

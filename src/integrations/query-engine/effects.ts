// Kills a Trino or Presto query for an approved request, and confirms that it has ended.
import { poll } from "../../core/async/poll.ts";
import { textAt } from "../../core/json/json.ts";
import type { GoalOutcome } from "../../core/ports/clusters.ts";
import type { Effect, EffectState, EffectsOf } from "../../core/ports/effects.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Coordinator, QueryStatus } from "./coordinator.ts";

export const killEffect = "kill";

const againMs = 1_000;

export function effects(coordinator: Coordinator): EffectsOf {
  return {
    open: ({ effect, input }, key) => {
      const message = `${textAt(input, "by")} killed it through Countersign (${key.replace(/-\d+$/, "")})`;
      return effect === killEffect ? killing(coordinator, textAt(input, "query"), message) : null;
    },
  };
}

function killing(coordinator: Coordinator, id: string, message: string): Effect {
  return {
    // An id is never used again, and a query dies once.
    again: "if-undone",
    async look() {
      const fate = await coordinator.fateOf(id);
      return isRefusal(fate) ? fate : lookOf(fate);
    },
    send: (deadlineMs) => coordinator.kill(id, message, deadlineMs),
    async follow(signal, _progress, { clock }) {
      let last = "nothing was asked";
      const outcome = await poll<GoalOutcome>({ clock, signal, intervalMs: againMs }, async () => {
        const fate = await coordinator.fateOf(id);
        last = isRefusal(fate) ? fate.message : `${coordinator.product} still lists query ${id} as active`;
        return isRefusal(fate) ? null : outcomeOf(fate, id);
      });
      return outcome ?? { kind: "aborted", says: last };
    },
  };
}

function lookOf(fate: QueryStatus): EffectState {
  if (fate.kind === "failed") return { stays: `the query has failed by itself (${fate.error})` };
  return ({ active: "undone", killed: "done", finished: "other", unknown: "other" } as const)[fate.kind];
}

/** A query that finished may have made the write that the kill was meant to prevent, so that never counts as "done". */
function outcomeOf(fate: QueryStatus, id: string): GoalOutcome | null {
  switch (fate.kind) {
    case "active":
      return null;
    case "killed":
      return { kind: "reached", says: `Query ${id} is killed.` };
    case "failed":
      return { kind: "reached", says: `Query ${id} failed by itself (${fate.error}).` };
    case "finished":
      return { kind: "failed", says: `Query ${id} finished before it was killed. What it wrote stays.` };
    case "unknown":
      return { kind: "aborted", says: `the engine no longer knows query ${id}, so its end can't be read` };
  }
}

// Kills a Trino or Presto query for an approved request, and confirms that it has ended.
import { poll } from "../../core/async/poll.ts";
import { textAt } from "../../core/json/json.ts";
import type { GoalOutcome } from "../../core/ports/clusters.ts";
import type { Effect, EffectMethods, EffectState } from "../../core/ports/effects.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Coordinator, QueryStatus } from "./coordinator.ts";

export const killEffect = "kill";

const pollMs = 1_000;

export function effects(coordinator: Coordinator): EffectMethods {
  return {
    open: ({ effect, input }, key) => {
      const message = `${textAt(input, "by")} killed it through Countersign (${key.replace(/-\d+$/, "")})`;
      return effect === killEffect ? createKillEffect(coordinator, textAt(input, "query"), message) : null;
    },
  };
}

function createKillEffect(coordinator: Coordinator, id: string, message: string): Effect {
  return {
    // An id is never reused, and a query can be killed only once.
    retry: "if-undone",
    async readState() {
      const status = await coordinator.queryState(id);
      return isRefusal(status) ? status : toEffectState(status);
    },
    send: (deadlineMs) => coordinator.kill(id, message, deadlineMs),
    async follow(signal, _progress, { clock }) {
      let last = "nothing was asked";
      const outcome = await poll<GoalOutcome>({ clock, signal, intervalMs: pollMs }, async () => {
        const status = await coordinator.queryState(id);
        last = isRefusal(status) ? status.message : `${coordinator.product} still lists query ${id} as active`;
        return isRefusal(status) ? null : toGoalOutcome(status, id);
      });
      return outcome ?? { kind: "aborted", message: last };
    },
  };
}

function toEffectState(status: QueryStatus): EffectState {
  if (status.kind === "failed") return { stays: `the query has failed by itself (${status.error})` };
  return ({ active: "undone", killed: "done", finished: "other", unknown: "other" } as const)[status.kind];
}

/** A query that finished may have made the write that the kill was meant to prevent, so that never counts as "done". */
function toGoalOutcome(status: QueryStatus, id: string): GoalOutcome | null {
  switch (status.kind) {
    case "active":
      return null;
    case "killed":
      return { kind: "reached", message: `Query ${id} is killed.` };
    case "failed":
      return { kind: "reached", message: `Query ${id} failed by itself (${status.error}).` };
    case "finished":
      return { kind: "failed", message: `Query ${id} finished before it was killed. What it wrote stays.` };
    case "unknown":
      return { kind: "aborted", message: `the engine no longer knows query ${id}, so its end can't be read` };
  }
}

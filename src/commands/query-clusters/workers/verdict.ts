// Decides whether a query cluster is too small, and which size would empty its queue.
import type { Load } from "../../../core/ports/query-engine.ts";

export interface Size {
  readonly wanted: number;
  readonly ready: number;
}

export type Verdict =
  | { readonly kind: "keeps-up" | "stopped" }
  /** Some workers are not running, so more of them would not start either. */
  | { readonly kind: "workers-missing"; readonly working: number }
  /** Queries wait although none runs, so they are not waiting for workers. */
  | { readonly kind: "held-back" }
  | { readonly kind: "too-small"; readonly to: number; readonly why: string };

/** A burst of queries must not put a huge cluster one tap away. */
const maxGrowthFactor = 4;

export function verdictOn({ wanted, ready }: Size, load: Load, acceptableWaitMs: number): Verdict {
  const { running, queued } = load;
  if (wanted === 0) return queued === 0 ? { kind: "stopped" } : { kind: "too-small", to: 1, why: "it has none" };
  const working = Math.min(ready, load.activeWorkers ?? ready);
  if (working < wanted) return { kind: "workers-missing", working };
  if (queued === 0 || load.longestWaitMs <= acceptableWaitMs) return { kind: "keeps-up" };
  if (running === 0) return { kind: "held-back" };
  const enough = Math.ceil((wanted * (running + queued)) / running);
  const to = Math.min(enough, wanted * maxGrowthFactor);
  const limit = to < enough ? ` (the bot suggests at most ${maxGrowthFactor} times the size)` : "";
  return {
    kind: "too-small",
    to,
    why: `${wanted} × (${running} running + ${queued} queued) / ${running} ${enough * running === wanted * (running + queued) ? "=" : "≈"} ${enough}${limit}`,
  };
}

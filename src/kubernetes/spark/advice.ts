// Recommends how much memory to try after a Spark run ran out, and shows the formula.

import { plural } from "../../core/text/plural.ts";
import type { Role } from "./application.ts";
import { sparkAmount } from "./memory.ts";
import type { PodSize, RunSize } from "./size.ts";

/** The JVM says when the heap is full. The kernel kills a pod whose memory outside the heap does not fit. */
export type MemoryShortage = "heap" | "overhead";

export interface Advice {
  /** For `spark rerun`. */
  readonly flags: string;
  readonly amount: string;
  /** A whole sentence. */
  readonly formula: string;
}

/** A failed run shows only that it needs more, not how much. Doubling finds it in few runs. */
export function adviceFor(role: Role, shortage: MemoryShortage, size: PodSize): Advice {
  // Under a memoryLimit the pod had more than its overhead.
  const current = shortage === "heap" ? size.heap : size.overhead + Math.max(0, size.limit - size.request);
  const advised = Math.max(1, Math.ceil((2 * current) / 256)) * 256;
  const amount = sparkAmount(advised);
  const sum = `2 × ${sparkAmount(current)}${advised === 2 * current ? "" : ", rounded up to a multiple of 256m"}`;
  return {
    amount,
    flags: `--${role}-${shortage === "heap" ? "memory" : "overhead"} ${amount}`,
    formula: `Advice: ${role} ${shortage} = ${sum} = ${amount}.`,
  };
}

/** `4g heap + 512m overhead = 4608m` */
export function memoryFormula({ heap, overhead, offHeap, python, request, limit }: PodSize): string {
  const parts = Object.entries({ heap, overhead, "off-heap": offHeap, Python: python }).filter(([, mib]) => mib > 0);
  const sum = `${parts.map(([name, mib]) => `${sparkAmount(mib)} ${name}`).join(" + ")} = ${sparkAmount(request)}`;
  return limit === request ? sum : `${sum}, limit ${sparkAmount(limit)}`;
}

/** `2 executors`, `2 to 10 executors` */
export function formatExecutorCount({ executors: { min, max } }: RunSize): string {
  if (max === null) return `${min} or more executors`;
  return `${min === max ? min : `${min} to ${max}`} ${plural(max, "executor")}`;
}

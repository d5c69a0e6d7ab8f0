// Waits for several queries whose answers count only if they are complete.
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { Prometheus, PromqlResult } from "./port.ts";
import type { Series } from "./series.ts";

/** Refuses answers that the server marks as partial. */
export async function requireComplete(
  { title }: Prometheus,
  pending: readonly Promise<PromqlResult | Refusal>[],
): Promise<readonly (readonly Series[])[] | Refusal> {
  const found: (readonly Series[])[] = [];
  for (const answer of await Promise.all(pending)) {
    if (isRefusal(answer)) return answer;
    if (answer.warnings.length > 0) return refuse("target-unreachable", `${title} gave only a part of the data.`, "");
    found.push(answer.series);
  }
  return found;
}

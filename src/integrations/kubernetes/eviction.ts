// Recognizes the eviction failures that may succeed later, which kubectl retries too (kubectl pkg/drain/drain.go).
import { listAt, textAt } from "../../core/json/json.ts";
import { type Call, isEviction } from "../../core/kube/kube.ts";
import { visible } from "../../core/text/visible.ts";
import type { Answer } from "./answer.ts";
import { statusSentence } from "./refusals.ts";

/** kubectl's retry interval. */
const retryIntervalMs = 5_000;

/** Returns a delay if a disruption budget blocks the eviction or the pod's namespace is terminating; otherwise null. */
export function evictionRetry(call: Call, answer: Answer): { readonly afterMs: number; readonly says: string } | null {
  if (!isEviction(call)) return null;
  const causes = listAt(answer.body, "details", "causes");
  const isTerminating =
    answer.status === 403 && causes.some((cause) => textAt(cause, "reason") === "NamespaceTerminating");
  if (answer.status !== 429 && !isTerminating) return null;
  // Only the cause names the budget.
  const budget = causes.find((cause) => textAt(cause, "reason") === "DisruptionBudget");
  const message = visible(textAt(budget, "message")) || statusSentence(answer, call.path);
  return { afterMs: retryIntervalMs, says: message.endsWith(".") ? message : `${message}.` };
}

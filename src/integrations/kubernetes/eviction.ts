// What the API server answers to an eviction that may succeed later: kubectl tries these again too (kubectl pkg/drain/drain.go).
import { listAt, textAt } from "../../core/json/json.ts";
import { type Call, isEviction } from "../../core/kube/kube.ts";
import { visible } from "../../core/text/visible.ts";
import type { Answer } from "./answer.ts";
import { statusSentence } from "./refusals.ts";

/** As often as kubectl tries. */
const againMs = 5_000;

/** A disruption budget allows none now, or a namespace that goes away has not reached the pod yet; null for all else. */
export function evictionLater(call: Call, answer: Answer): { readonly afterMs: number; readonly says: string } | null {
  if (!isEviction(call)) return null;
  const causes = listAt(answer.body, "details", "causes");
  const isEnding = answer.status === 403 && causes.some((cause) => textAt(cause, "reason") === "NamespaceTerminating");
  if (answer.status !== 429 && !isEnding) return null;
  // Only the cause names the budget.
  const budget = causes.find((cause) => textAt(cause, "reason") === "DisruptionBudget");
  const says = visible(textAt(budget, "message")) || statusSentence(answer, call.path);
  return { afterMs: againMs, says: says.endsWith(".") ? says : `${says}.` };
}

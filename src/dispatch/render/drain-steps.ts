// Renders the stages of a running drain for its card: cordon, evict, wait.
import { isEviction } from "../../core/kube/kube.ts";
import type { Piece, Step } from "../../core/messages/message.ts";
import type { Request } from "../../core/records/request.ts";
import { counted } from "../../core/text/plural.ts";

/** Returns nothing for other requests, or once the drain has ended: the card then shows the outcome. */
export function drainStepParts({ state, plan, execution }: Request): readonly Piece[] {
  if (state !== "executing" && state !== "verifying") return [];
  if (!plan.goals.some(({ kind }) => kind === "drained")) return [];
  const written = (execution?.steps ?? []).filter((step) => step.state === "written" || step.state === "found-done");
  const changes = plan.changes.map((change, index) => ({
    evicts: change.kind === "object" && isEviction(change.call),
    isDone: written.some((step) => step.index === index),
  }));
  const isCordoned = changes.every(({ evicts, isDone }) => evicts || isDone);
  const evictions = changes.filter(({ evicts }) => evicts);
  const evicted = evictions.filter(({ isDone }) => isDone).length;
  const isWaiting = state === "verifying";
  const evict: Step = {
    label: `Evict ${counted(evictions.length, "pod")}`,
    status: isWaiting ? "done" : isCordoned ? "running" : "pending",
    detail: isWaiting || evicted === 0 ? [] : [`${evicted} evicted`],
  };
  const steps: readonly Step[] = [
    { label: "Cordon the node", status: isCordoned ? "done" : "running" },
    ...(evictions.length === 0 ? [] : [evict]),
    { label: "Wait until the pods are gone", status: isWaiting ? "running" : "pending" },
  ];
  return [{ kind: "steps", title: "Steps", steps }];
}

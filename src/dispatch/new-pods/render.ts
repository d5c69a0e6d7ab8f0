// Says on the card that new pods must stay up, and whether they did.

import { typedName } from "../../core/kube/kube.ts";
import type { GoalOutcome } from "../../core/ports/clusters.ts";
import type { PodsState } from "./watch-workload.ts";

const maxProblems = 3;

const formatSeconds = (ms: number): string => `${ms / 1_000} s`;

export function waitingText(hasExited: boolean, minUptimeMs: number): string {
  const rule = `New pods without a readiness probe must stay up for ${formatSeconds(minUptimeMs)}.`;
  return hasExited ? `${rule} A container has exited, so the wait begins again.` : rule;
}

/** null if no pod had to stay up. */
export function uptimeOutcome(states: readonly PodsState[], minUptimeMs: number): GoalOutcome | null {
  const time = formatSeconds(minUptimeMs);
  const failed = states.filter(({ kind }) => kind === "keeps-exiting");
  const problems = [...new Set([...failed, ...states])].flatMap((state) => problemText(state, time) ?? []);
  if (problems.length > 0) {
    const more = problems.length > maxProblems ? [`And ${problems.length - maxProblems} more.`] : [];
    const message = [...problems.slice(0, maxProblems), ...more].join(" ");
    return { kind: failed.length > 0 ? "failed" : "aborted", message };
  }
  if (!states.some(({ kind }) => kind === "up")) return null;
  const after = states.some(({ hasExited }) => hasExited) ? ", after restarting" : "";
  return { kind: "reached", message: `New pods without a readiness probe stayed up for ${time}${after}.` };
}

function problemText({ kind, object }: PodsState, time: string): string | null {
  const pods = `New pods of ${object === null ? "a workload" : `${object.kind.kind} ${object.name}`}`;
  const hint = object === null ? "" : ` To see why: \`/ops diagnose ${typedName(object)}\``;
  switch (kind) {
    case "none":
    case "up":
      return null;
    case "keeps-exiting":
      return `${pods} keep exiting. The change is still in place.${hint}`;
    case "waiting":
      return `${pods} have not stayed up for ${time}.${hint}`;
    case "replaced":
      return `${pods} had not been up for ${time} when it was changed again.`;
    case "unread":
      return `${pods} could not be read, so it is not known whether they stay up.`;
  }
}

// Turns the end of a command into the result of its request. The channel sees this, so it never holds output.

import type { JsonObject } from "../../core/json/json.ts";
import { textAt } from "../../core/kube/fields.ts";
import type { GoalOutcome } from "../../core/ports/clusters.ts";
import type { ExecEnd } from "../../core/ports/pod-exec.ts";
import { mayStillRun, type PodCommand } from "../../core/records/pod-command.ts";
import { redact } from "../../core/secrets/secrets.ts";
import { formatDuration } from "../../core/time/duration.ts";

/** Saved with the output, so that the next process can end the request. */
export function commandResult(end: ExecEnd, durationMs: number): JsonObject & { readonly message: string } {
  const result = { kind: end.kind, durationMs };
  if (end.kind === "exited") {
    const duration = durationMs < 1_000 ? "less than a second" : formatDuration(durationMs);
    return { ...result, exitCode: end.exitCode, message: `Exit code ${end.exitCode} after ${duration}.` };
  }
  const why = redact(end.why);
  if (end.kind === "lost") return { ...result, message: unknownOutcome(why).message };
  const missing = "The container has no such program. Give its whole path, or take an image that has it with --image.";
  return { ...result, message: `The command did not start. ${end.isMissing ? missing : why}` };
}

const sigkillCode = 137;

/** A stream tells only the exit code, and not who sent the signal. `memoryLimit` is empty if the container has none. */
export function explainKill(
  end: ExecEnd,
  { container, name, workload }: PodCommand,
  memoryLimit: string,
): readonly string[] {
  if (end.kind !== "exited" || end.exitCode !== sigkillCode) return [];
  const killed = "This code means that it was killed";
  if (memoryLimit === "") return [`${killed}, as when its container stops or its node runs out of memory.`];
  const way = name === undefined ? "--job" : "“job: true” in its entry";
  return [
    `${killed}, most often for lack of memory.`,
    `It shares the limit of ${memoryLimit} with the application in container ${container}.`,
    ...(workload.kind.kind === "Pod" ? [] : [`With ${way} it has that limit to itself.`]),
  ];
}

export function savedOutcome(result: JsonObject): GoalOutcome {
  const message = textAt(result.message);
  if (result.kind === "exited") return { kind: result.exitCode === 0 ? "reached" : "failed", message };
  if (result.isStuck === true) return { kind: "aborted", message, isUnknown: true, facts: { stopsJob: true } };
  const hasFailed = result.kind === "not-started" || result.kind === "interrupted";
  return hasFailed ? { kind: "failed", message } : { kind: "aborted", message, isUnknown: true };
}

export const unknownOutcome = (why: string): GoalOutcome => ({
  kind: "aborted",
  message: `${why} ${mayStillRun}`,
  isUnknown: true,
});

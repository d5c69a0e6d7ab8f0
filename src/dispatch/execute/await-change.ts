// Waits between two writes until a controller has acted on the first, such as the fetch before a Flux sync.

import type { Holder } from "../../approvals/lifecycle/events.ts";
import { textAt } from "../../core/kube/fields.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { ObjectChange } from "../../core/records/object-change.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { formatDuration, minuteMs } from "../../core/time/duration.ts";
import type { JobStatus } from "../../kubernetes/job-status.ts";
import { fluxFetch } from "../../kubernetes/judges/flux.ts";
import type { ApplyOutcome, ExecutionContext } from "../handling.ts";
import { leaseMs } from "./context.ts";
import type { MustLeave } from "./shutdown.ts";
import { transition } from "./transition.ts";

/** Twice the default timeout of a Flux source, for each change. The request keeps its locks meanwhile. */
const timeoutMs = 2 * minuteMs;
const pollMs = 500;

/** Returns null once the change before `index` has taken effect, or if it awaits nothing. It only reads, so it can be repeated after a crash. */
export async function awaitChangeBefore(
  execution: ExecutionContext,
  request: Request,
  { index, holder, mustLeave }: { readonly index: number; readonly holder: Holder; readonly mustLeave: MustLeave },
): Promise<ApplyOutcome | null> {
  const change = request.plan.changes[index - 1];
  if (change?.kind !== "object" || change.awaits === undefined) return null;
  const { deps } = execution;
  // The deadline counts from a stored time, so that a restart does not reset it.
  const until = (request.execution?.resumedAt ?? request.execution?.startedAt ?? 0) + index * timeoutMs;
  for (let renewAt = 0; !mustLeave(); await deps.clock.wait(pollMs)) {
    if (deps.clock.now() >= renewAt) {
      const message = `waiting for ${fullName(change.object)}`;
      const alive = await transition(deps, request.id, { kind: "heartbeat", ...holder, leaseMs, message });
      if (isRefusal(alive)) return { kind: "lost", message: alive.message };
      renewAt = deps.clock.now() + leaseMs / 4;
    }
    const { kind, message } = await readStatus(execution, change);
    if (kind === "succeeded") return null;
    if (kind === "failed") return { kind: "stopped", outcome: "failed", message };
    if (deps.clock.now() >= until) {
      const late = `${message} The bot waits ${formatDuration(index * timeoutMs)} for that. The controller may still act on it.`;
      return { kind: "stopped", outcome: "failed", message: late };
    }
  }
  return { kind: "left" };
}

async function readStatus(
  { clusters }: ExecutionContext,
  { object: ref, awaits }: ObjectChange,
): Promise<Pick<JobStatus, "kind" | "message">> {
  const cluster = clusters.get(ref.cluster);
  if (cluster === null || awaits?.judge !== fluxFetch.name)
    return { kind: "failed", message: `This bot can't check ${fullName(ref)}.` };
  const object = await cluster.readToWrite(ref);
  if (isRefusal(object))
    return { kind: object.code === "cluster-unreachable" ? "running" : "failed", message: object.message };
  if (object === null || textAt(object, "metadata", "uid") !== ref.uid)
    return { kind: "failed", message: `${fullName(ref)} was deleted.` };
  return fluxFetch.read(object, awaits.expected);
}

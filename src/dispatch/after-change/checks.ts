// Repeats the check after a change in memory, so that only a new verdict costs a store write.
// The stored job guarantees the final verdict, and a starting process resumes the checks of all open windows.

import { toChangedObject } from "../../changes/history/fields.ts";
import { judgeHistory } from "../../changes/history/judge.ts";
import type { RequestId } from "../../core/ids.ts";
import type { Job } from "../../core/ports/store.ts";
import type { CheckedWorkload } from "../../core/records/after-change.ts";
import { isApprovedWithRun, type Request } from "../../core/records/request.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { dayMs } from "../../core/time/duration.ts";
import { wakeUndo } from "../auto-undo/job.ts";
import type { Deps } from "../deps.ts";
import type { ChangeChecks } from "../handling.ts";
import { pruneHistories } from "../history/prune.ts";
import { withRequests } from "../history/read.ts";
import { listWatched } from "../history/read-outside.ts";
import type { DiagnoseAs } from "../lookups/finding-for-voter.ts";
import { ReadsOnce } from "../plan/reads-once.ts";
import { isTrouble } from "./attribute.ts";
import { noteBefore } from "./before.ts";
import { checkChange, isBeingChecked } from "./check.ts";
import { gaugeServers } from "./metrics.ts";
import { withNextFix } from "./next-fix.ts";
import { cachedOverview, cachedPods } from "./pods.ts";
import { recordCheck } from "./record.ts";
import { checkJob, checkWindowEnd } from "./schedule.ts";

/** Reading the watch cache costs no API call. */
const maxTickMs = 5_000;
const minTickMs = 100;
/** The cluster and the metrics are asked at every sixth tick, and at once when the cache shows trouble. */
const ticksPerCheck = 6;
/** Changes beyond this number get their verdict only at the end of their window. */
const maxChecks = 500;

export interface RunningChecks extends ChangeChecks {
  job(job: Job, signal: AbortSignal): Promise<undefined | { readonly againAt: number }>;
  /** Resumes the checks whose windows are open. Never rejects. */
  resume(): Promise<void>;
  /** Stops all checks without waiting for their reads. It never rejects. */
  stop(): Promise<void>;
}

type Check = (request: Request, signal: AbortSignal) => Promise<Request | null>;

interface RunningCheck {
  readonly abort: AbortController;
  /** The request as it was last read or stored. */
  request: Request;
}

export function makeChangeChecks(deps: Deps, diagnose: DiagnoseAs): RunningChecks {
  const check: Check = (request, signal) => checkAndRecord(deps, diagnose, { request, signal });
  let prunedAt = 0;
  const running = new Map<RequestId, RunningCheck>();
  let isStopped = false;
  const start = (request: Request, until?: AbortSignal): void => {
    running.get(request.id)?.abort.abort("replaced");
    running.delete(request.id);
    if (isStopped || !isBeingChecked(request)) return;
    for (const earlier of running.values()) if (isOvertaken(earlier.request, request)) earlier.abort.abort("overtaken");
    if (running.size >= maxChecks) return;
    const abort = new AbortController();
    const entry: RunningCheck = { abort, request };
    running.set(request.id, entry);
    const signal = until === undefined ? abort.signal : AbortSignal.any([abort.signal, until]);
    void keepChecking(deps, entry, { check, signal }).finally(() => {
      if (running.get(request.id) === entry) running.delete(request.id);
    });
  };
  return {
    noteBefore: (request, plan, person, reads = new ReadsOnce()) => noteBefore(deps, request, plan, { person, reads }),
    start,
    async job({ request: id }, signal) {
      const stored = await deps.store.requests.get(id);
      const request = stored === null ? null : await unlessAborted(signal, check(stored, signal));
      if (signal.aborted) return { againAt: deps.clock.now() };
      if (request !== null) start(request);
      if (!isBeingChecked(request) && deps.clock.now() - prunedAt > dayMs) {
        prunedAt = deps.clock.now();
        await pruneHistories(deps);
      }
      return isBeingChecked(request) ? { againAt: checkWindowEnd(request) ?? deps.clock.now() + maxTickMs } : undefined;
    },
    async resume() {
      try {
        const open = { kinds: ["after-change"], by: Number.MAX_SAFE_INTEGER, limit: maxChecks } as const;
        for (const job of await deps.store.jobs.listDue(open)) {
          const request = isStopped ? null : await deps.store.requests.get(job.request);
          if (request !== null && !running.has(request.id)) start(request);
        }
      } catch (error) {
        deps.log.warn("earlier changes are checked only at the end of their window", { why: errorMessage(error) });
      }
    },
    async stop() {
      isStopped = true;
      const ids = [...running.keys()];
      for (const { abort } of running.values()) abort.abort("stopped");
      if (deps.store.exclusive || ids.length === 0) return;
      // The jobs are made due at once, so that another replica continues the checks.
      await deps.store
        .transact(async (tx) => {
          for (const id of ids) await tx.jobs.put(checkJob(id, deps.clock.now()));
        })
        .catch((error: unknown) => deps.log.info("checks were not handed over", { why: errorMessage(error) }));
    },
  };
}

/** Whether a later request replaced all that it wrote. If the card has nothing to correct, the job can report that later. */
function isOvertaken(earlier: Request, later: Request): boolean {
  const { afterChange, state, autoUndo } = earlier;
  // Somebody else's request is reported to the earlier requester at once.
  if (earlier.requester.userId !== later.requester.userId) return false;
  if (state !== "done" || afterChange === undefined || (afterChange.verdict ?? autoUndo) !== undefined) return false;
  return afterChange.workloads.every(({ object }) => {
    if (!later.afterChange?.workloads.some((other) => other.object.name === object.name)) return false;
    return judgeHistory(withRequests(null, object, [earlier, later])).standing(earlier.id).kind === "replaced";
  });
}

/** A card that promises an undo, or offers one, must follow each write at once. */
async function isWrittenSince(deps: Deps, { afterChange, autoUndo }: Request, since: number): Promise<boolean> {
  if (afterChange === undefined || (afterChange.verdict ?? autoUndo) === undefined) return false;
  const found = afterChange.workloads.map(({ object }) =>
    listWatched(deps, object.cluster, { since, namespace: object.namespace, about: [toChangedObject(object)] }),
  );
  return (await Promise.all(found)).some((changes) => changes.length > 0);
}

/** A step of a run has no card, and tells only of trouble. Without metrics, the watch cache shows all there is. */
function hasNothingToTell(deps: Deps, request: Request): boolean {
  const isWell = ({ object }: CheckedWorkload): boolean =>
    gaugeServers(deps, object.cluster).length === 0 && cachedOverview(deps, object)?.troubled.length === 0;
  return isApprovedWithRun(request) && request.afterChange?.workloads.every(isWell) === true;
}

async function checkAndRecord(
  deps: Deps,
  diagnose: DiagnoseAs,
  { request, signal }: { readonly request: Request; readonly signal: AbortSignal },
): Promise<Request | null> {
  if (!isBeingChecked(request)) return request;
  const found = await checkChange(deps, request);
  const verdict = found.verdict && { verdict: await withNextFix(deps, diagnose, { request, verdict: found.verdict }) };
  return signal.aborted || Object.keys(found).length === 0
    ? request
    : recordCheck(deps, request, { ...found, ...verdict });
}

/** Stops before the window ends, because the job gives the final verdict. */
async function keepChecking(
  deps: Deps,
  entry: RunningCheck,
  { check, signal }: { readonly check: Check; readonly signal: AbortSignal },
): Promise<void> {
  let request: Request | null = entry.request;
  let checkedAt = deps.clock.now();
  for (let tick = 1; isBeingChecked(request); tick += 1) {
    const { windowMs, workloads, verdict } = request.afterChange;
    await deps.clock.wait(Math.max(minTickMs, Math.min(maxTickMs, windowMs / 60)), signal);
    if (signal.aborted || deps.clock.now() >= (checkWindowEnd(request) ?? Number.POSITIVE_INFINITY)) return;
    const hasTrouble = workloads.some(({ object, before, replicas }) => {
      const currentPods = cachedPods(deps, object);
      if (currentPods === null || before === null) return false;
      const isOutage = currentPods.ready === 0 && before.ready > 0 && replicas !== 0 && verdict?.isOutage !== true;
      const hasExited = cachedOverview(deps, object)?.eachPod?.some(
        (pod) => 1_000 * (pod.restartedSeconds + 1) > checkedAt,
      );
      return isOutage || hasExited || currentPods.restarting > before.restarting || currentPods.stuck > before.stuck;
    });
    const isReported =
      verdict !== undefined && isTrouble(verdict) && (verdict.kind === "worse" || request.autoUndo?.state !== "armed");
    const isDue = (tick % ticksPerCheck === 0 && !hasNothingToTell(deps, request)) || (hasTrouble && !isReported);
    try {
      const isWritten = await isWrittenSince(deps, request, checkedAt);
      if (!isDue && !isWritten) continue;
      checkedAt = deps.clock.now();
      if (isWritten) await wakeUndo(deps, request);
      request = await check(request, signal);
      entry.request = request ?? entry.request;
    } catch (error) {
      if (!signal.aborted)
        deps.log.info("a change was not checked", { request: entry.request.id, why: errorMessage(error) });
    }
  }
}

/** A read that hangs must not delay the shutdown. */
async function unlessAborted<T>(signal: AbortSignal, work: Promise<T>): Promise<T | null> {
  const { promise, resolve } = Promise.withResolvers<null>();
  const onAbort = (): void => resolve(null);
  if (signal.aborted) onAbort();
  signal.addEventListener("abort", onAbort, { once: true });
  return Promise.race([work, promise]).finally(() => signal.removeEventListener("abort", onAbort));
}

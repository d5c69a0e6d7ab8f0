// Waits until a pull request can be merged, and follows what people do to it meanwhile. It holds no lock while it waits.

import { backoffMs } from "../../../core/async/backoff.ts";
import type { PullRequest } from "../../../core/ports/git.ts";
import { awaitsMerge, type Request } from "../../../core/records/request.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import type { ExecutionContext } from "../../../dispatch/handling.ts";
import { freeBranch, merge } from "./merge.ts";
import { isMerged, mergedOf } from "./merged.ts";
import { record, showWait } from "./record.ts";
import { mayPass, progressOf, type Run, storedRequest } from "./run.ts";
import { checkNotStopped, isUnsettled } from "./send.ts";

const [minPollMs, maxPollMs] = [1_000, 30_000];
/** Each attempt renders the apps again. */
const mergeBackoff = { firstMs: 1_000, maxMs: 5 * minuteMs };

type Look = { readonly kind: "waits" | "tried" | "failed"; readonly says: string } | { readonly kind: "merged" };

/** Returns why the request fails, or null once the pull request is merged or the signal aborts. */
export async function awaitMerge(acting: ExecutionContext, run: Run, signal: AbortSignal): Promise<string | null> {
  const { clock } = run.deps;
  const startedAt = clock.now();
  for (let tries = 0; !signal.aborted; ) {
    const request = await storedRequest(run);
    const look = awaitsMerge(request) ? await lookAt(acting, run, request) : ({ kind: "merged" } as const);
    // This also runs after a crash, when an earlier holder took the lock.
    const isFree = await freeBranch(run);
    if (look.kind === "failed") return look.says;
    if (look.kind === "merged") return null;
    await showWait(run, request, look.says);
    const pollMs = Math.min(maxPollMs, Math.max(minPollMs, (clock.now() - startedAt) / 10));
    const waitMs = look.kind === "tried" && isFree ? backoffMs(tries++, mergeBackoff) : pollMs;
    const leftMs = (progressOf(request).pullRequest?.mergeBy ?? 0) - clock.now();
    await clock.wait(Math.min(waitMs, Math.max(minPollMs, leftMs)), signal);
  }
  return null;
}

async function lookAt(acting: ExecutionContext, run: Run, request: Request): Promise<Look> {
  const progress = progressOf(request);
  const { number = 0, mergeBy = 0 } = progress.pullRequest ?? {};
  // Before the read, so that no merge can land after a read that counts as final.
  const isMerging = isUnsettled(run, progress);
  const pull = await run.repository.pullRequest(number);
  if (!isRefusal(pull) && isMerged(pull)) {
    const { entry, isAsApproved, says } = mergedOf(run, request, pull);
    const recorded = await record(run, { ...entry, says: "" });
    if (isRefusal(recorded)) return { kind: "waits", says };
    return isAsApproved ? { kind: "merged" } : { kind: "failed", says: `${says} The bot does not follow that.` };
  }
  if (isMerging) return { kind: "waits", says: "The host has not confirmed the merge yet." };
  if (!isRefusal(pull) && typeof progress.sentAt === "number") await record(run, { progress: { sentAt: null } });
  const look = isRefusal(pull) ? ({ kind: "waits", says: pull.message } as const) : blockOf(run, request, pull);
  if (look?.kind === "failed") return look;
  if (run.deps.clock.now() >= mergeBy)
    return { kind: "failed", says: `Pull request #${number} was not merged in time. ${look?.says ?? request.says}` };
  if (look !== null || isRefusal(pull)) return look ?? { kind: "waits", says: "" };
  const stopped = await checkNotStopped(run, request);
  const answer = stopped === null ? await merge(acting, run, pull) : ({ kind: "denied", refusal: stopped } as const);
  if (answer.kind === "done") return { kind: "merged" };
  if (answer.kind === "not-merged") return { kind: "tried", says: `The merge did not succeed yet: ${answer.says}` };
  const { refusal } = answer;
  if (!mayPass(refusal)) return { kind: "failed", says: `Not merged: ${refusal.message} ${refusal.hint}` };
  const isCheap = stopped !== null || refusal.code === "busy";
  return { kind: isCheap ? "waits" : "tried", says: `The merge waits: ${refusal.message}` };
}

/** null: nothing on the host keeps it from being merged. */
function blockOf({ change }: Run, request: Request, pull: PullRequest): Exclude<Look, { kind: "merged" }> | null {
  const [name, detail] = [`pull request #${pull.number}`, oneLine(pull.says, 300)];
  const failed = (says: string) => ({ kind: "failed", says }) as const;
  if (pull.state === "merged") return { kind: "waits", says: "The host has not named the merged commit yet." };
  if (pull.state === "closed") return failed(`Somebody closed ${name}.`);
  if (pull.head !== progressOf(request).commit?.id)
    return failed(`Somebody pushed to ${name}, so the bot does not merge it.`);
  if (pull.base !== change.branch)
    return failed(`Somebody changed the base branch of ${name}, so the bot does not merge it.`);
  switch (pull.blockedBy) {
    case "failed":
      return failed(`The checks of ${name} failed: ${detail}`);
    case "conflict":
      return failed(`There is a conflict in ${name}: ${detail}`);
    case "checks":
      return { kind: "waits", says: `Waiting for the checks: ${detail}` };
    case "review":
      return { kind: "waits", says: `The Git host wants its own review: ${detail}` };
    case null:
      return null;
  }
}

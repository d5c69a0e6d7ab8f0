// Brings an open release up to date from its workloads, their pods, and the sync of its owner.
import { isRefusal } from "../../../../core/refusal.ts";
import { type ChangeCheck, readIfAllowed } from "./change-check.ts";
import { isSameSync, type Ledger } from "./ledger.ts";
import { nextPart } from "./progress.ts";
import { isOpen, type Part, type Release, releaseState } from "./release.ts";

/** Anything that can't be read keeps its previous state. */
export async function refreshRelease(changeCheck: ChangeCheck, ledger: Ledger, release: Release): Promise<Release> {
  const parts: Part[] = [];
  for (const part of release.parts) parts.push(isOpen(part) ? await refreshPart(changeCheck, part) : part);
  const latestSync = await ledger.syncOf(release.subject);
  const before = release.sync;
  const isSame = typeof latestSync !== "string" && (before === null || isSameSync(release, latestSync));
  // Flux tries a failed sync again and again.
  const isRetry = isSame && before?.state === "failed" && latestSync.state === "running";
  const sync = isSame && !isRetry ? { ...latestSync, from: before?.from || latestSync.from } : before;
  const next = { ...release, parts, sync };
  if (isSame || latestSync === "hidden" || before === null || before.state === "done")
    return { ...next, state: releaseState(next, changeCheck.now) };
  // The sync will never end. Its workloads may still be failing.
  const ended = releaseState({ ...next, sync: null }, Number.POSITIVE_INFINITY);
  return { ...next, state: isOpen({ state: ended }) ? ended : latestSync === "gone" ? "deleted" : "replaced" };
}

async function refreshPart(changeCheck: ChangeCheck, part: Part): Promise<Part> {
  const live = await readIfAllowed(changeCheck, "status", part);
  if (live === "hidden") return part;
  if (live === "gone" || live.ref.uid !== part.uid) return { ...part, state: "deleted" };
  const overview = await changeCheck.cluster.loadOverview({ kind: "namespace", namespace: part.namespace });
  return nextPart(
    part,
    live.object,
    overview === null || isRefusal(overview) ? [] : overview.troubled,
    changeCheck.now,
  );
}

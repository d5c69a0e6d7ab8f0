// Runs Helm for an approved change. The stored release says how it ended, also after a restart.

import { chartRepositoriesFor } from "../../core/ports/chart-system.ts";
import type { Helm } from "../../core/ports/helm.ts";
import { formatRequester } from "../../core/records/agent-names.ts";
import { formatReleaseArgs, isPending, type ReleaseChange, revisionAfter } from "../../core/records/helm.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { goesThroughFreezes } from "../emergencies/read-freezes.ts";
import type { ChangeStep, CutShort, ExecutionContext } from "../handling.ts";
import { transition } from "../request/transition.ts";
import type { MaySend } from "./context.ts";
import { leaseMs } from "./context.ts";
import { checkMayWrite } from "./may-write.ts";
import { lostOrHalted, recordChangeStep } from "./step.ts";

type Stepped = { readonly kind: "stepped"; readonly request: Request } | CutShort;
type ReleaseStep = ChangeStep<ReleaseChange> & { readonly maySend: MaySend };
type Found = { readonly kind: "done" | "absent" | "failed" | "unknown"; readonly says: string };

/** Longer than a Helm call may take, so that none is running when another replica takes over. */
const runLeaseMs = 3 * leaseMs;

export async function applyReleaseChange(
  acting: ExecutionContext,
  request: Request,
  one: ReleaseStep,
): Promise<Stepped> {
  const { change, known } = one;
  const end = (found: Found) => ended(acting, request, { ...one, found });
  const helm = await acting.clusters.get(change.cluster)?.helm(acting.deps.manifests);
  if (helm === undefined) return end({ kind: "unknown", says: `Cluster ${change.cluster} is no longer configured.` });
  if (known !== undefined) {
    const found = await inspectRelease(helm, change, request.id);
    if (found.kind !== "absent") return end(found);
    // Only a new revision's name makes a second run harmless.
    if (change.action === "test") return end({ kind: "unknown", says: "The tests were interrupted." });
    const refusal = await one.maySend(request);
    if (refusal !== null) return end({ kind: "absent", says: `Not run again: ${refusal.message}` });
  }
  const says = `helm ${change.action} at revision ${change.from.revision}`;
  const intended = await recordChangeStep(acting, request, one, { state: "intended", says });
  if (isRefusal(intended) && intended.code !== "already-so") return lostOrHalted(intended);
  return end(await runUnderLease(acting, request, { ...one, helm }));
}

async function runUnderLease(
  { deps }: ExecutionContext,
  request: Request,
  { change, holder, helm }: ReleaseStep & { readonly helm: Helm },
): Promise<Found> {
  const renew = () => transition(deps, request.id, { kind: "heartbeat", ...holder, leaseMs: runLeaseMs });
  const checkBeforeSend = async (): Promise<string | null> => {
    const held = await renew();
    if (isRefusal(held)) return held.message;
    return (await checkMayWrite(deps, held, { throughFreezes: goesThroughFreezes(deps, held) }))?.message ?? null;
  };
  const over = new AbortController();
  const beating = (async () => {
    while (!over.signal.aborted) {
      await renew().catch(() => deps.log.warn("the lease of a Helm run was not renewed", { request: request.id }));
      await deps.clock.wait(leaseMs, over.signal);
    }
  })();
  try {
    const run = { requestId: request.id, requester: formatRequester(request.requester), checkBeforeSend };
    const error = await helm.run(change, run, chartRepositoriesFor(deps.systems, change.cluster));
    const found = await inspectRelease(helm, change, request.id);
    return error === null ? found : { ...found, says: `${found.says} Helm says: ${error}.` };
  } finally {
    over.abort();
    await beating;
  }
}

export async function inspectRelease(helm: Helm, change: ReleaseChange, requestId: string): Promise<Found> {
  const history = await helm.history(change);
  if (isRefusal(history)) return { kind: "unknown", says: history.message };
  const revision = revisionAfter(change);
  const head = history.find((one) => one.revision === revision);
  // Helm drops the request's annotation when it supersedes a revision.
  if ((history[0]?.revision ?? 0) > revision) return { kind: "unknown", says: "Somebody stored a later revision." };
  if (head === undefined || head.request !== requestId)
    return { kind: "absent", says: "Helm stored nothing for this request." };
  const says = `Revision ${revision} is ${head.status}.`;
  if (head.status !== "deployed")
    return { kind: isPending(head.status) ? "unknown" : "failed", says: `${says} Some objects may have changed.` };
  if (change.action !== "test") return { kind: "done", says };
  const content = await helm.content(head);
  if (isRefusal(content)) return { kind: "unknown", says: content.message };
  const phases = content.hooks.filter(({ events }) => events.includes("test")).map(({ phase }) => phase);
  if (phases.every((phase) => phase === "Succeeded")) return { kind: "done", says: "All tests passed." };
  // Beside a test that still runs, a failure may be that of an earlier run.
  const hasFailed = phases.includes("Failed") && !phases.includes("Running");
  return hasFailed
    ? { kind: "failed", says: "A test failed." }
    : { kind: "unknown", says: "The tests did not finish." };
}

async function ended(
  acting: ExecutionContext,
  request: Request,
  one: ReleaseStep & { readonly found: Found },
): Promise<Stepped> {
  const { kind, says } = one.found;
  const done = one.known === undefined ? "written" : "found-done";
  const state = ({ done, absent: "refused", failed: "changed", unknown: "unknown" } as const)[kind];
  const step = await recordChangeStep(acting, request, one, { state, says });
  if (isRefusal(step) && step.code !== "already-so") return lostOrHalted(step);
  if (kind === "done") return { kind: "stepped", request: isRefusal(step) ? request : step };
  const whole = `${says} Check it: \`/ops helm status ${formatReleaseArgs(one.change)}\``;
  return kind === "unknown"
    ? { kind: "stopped", outcome: "unknown", says: `Not confirmed. ${whole}` }
    : { kind: "stopped", outcome: "failed", says: whole };
}

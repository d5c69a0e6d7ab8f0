// Keeps the lease of a running request while it waits for its cluster.
// A read may hang for as long as a lease lasts, and recovery would take the request from a runner that lives.

import type { Holder } from "../../approvals/lifecycle/events.ts";
import type { RequestId } from "../../core/ids.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { leaseMs } from "./context.ts";
import { transition } from "./transition.ts";

interface Lease {
  readonly id: RequestId;
  readonly holder: Holder;
}

const renewEveryMs = leaseMs / 2;

/** The lease must just have been renewed. Work that ends soon costs no transaction. */
export async function keepLeaseDuring<T>(deps: Deps, lease: Lease, work: () => Promise<T>): Promise<T> {
  const over = new AbortController();
  // The result of a call must be recorded even if a renewal has failed.
  const renewing = renewUntil(deps, lease, over.signal).catch((error: unknown) =>
    deps.log.warn("the lease of a running request was not renewed", {
      request: lease.id,
      error: error instanceof Error ? error : undefined,
    }),
  );

  try {
    return await work();
  } finally {
    over.abort();
    await renewing;
  }
}

async function renewUntil(deps: Deps, { id, holder }: Lease, signal: AbortSignal): Promise<void> {
  while (true) {
    await deps.clock.wait(renewEveryMs, signal);
    if (signal.aborted || isRefusal(await transition(deps, id, { kind: "heartbeat", ...holder, leaseMs }))) return;
  }
}

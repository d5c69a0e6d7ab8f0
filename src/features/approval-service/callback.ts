// Sends a signed statement to its caller's callback until it is accepted or expires.
// It may arrive twice, with the same bytes.
import type { Job } from "../../core/ports/store.ts";
import type { Deps } from "../../dispatch/deps.ts";

const [minRetryMs, maxRetryMs] = [2_000, 300_000];

export async function sendCallback(
  { store, statements, clock, log }: Deps,
  job: Job,
  signal: AbortSignal,
): Promise<undefined | { readonly againAt: number }> {
  const request = await store.requests.get(job.request);
  const { caller: name, callback: url } = request?.invocation.args ?? {};
  if (request?.statement === undefined || statements === undefined || url === undefined) return undefined;
  const { jws, expiresAt } = request.statement;
  const logFields = { request: request.id, caller: name };
  const caller = statements
    .settings()
    ?.callers.find((candidate) => candidate.name === name && candidate.callbacks.includes(url));
  if (caller === undefined || clock.now() >= expiresAt) {
    const why = caller === undefined ? "its address is no longer configured" : "the statement has expired";
    log.warn("a callback is given up", { ...logFields, why });
    return undefined;
  }
  const why = await statements.callBack(caller, { url, jws }, signal);
  if (why === null) return undefined;
  const now = clock.now();
  if (signal.aborted) return { againAt: now };
  log.warn("a callback was not taken", { ...logFields, why });
  // The pause grows with the elapsed time, so no count of attempts is needed.
  const pauseMs = Math.floor((now - (request.endedAt ?? now)) / 2);
  return { againAt: now + Math.min(Math.max(pauseMs, minRetryMs), maxRetryMs) };
}

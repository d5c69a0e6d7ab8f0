// Pings a cluster's API server, because a quiet watch looks the same whether the server is idle or dead.
import type { Clock } from "../../core/ports/clock.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Api } from "./api.ts";

/** Frequent enough that stale data is not shown as current. Each ping is one small request. */
const intervalMs = 3_000;
const timeoutMs = 2_000;

interface PingOptions {
  readonly api: Api;
  readonly clock: Clock;
  /** When the server last reported its identity. That answer counts as a ping. */
  readonly identifiedAt: () => number;
}

/** Reports after each ping whether the server answered with any status, until the signal aborts. */
export async function pingServer(
  { api, clock, identifiedAt }: PingOptions,
  report: (isAnswering: boolean) => void,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const answer = await api.send({ method: "GET", path: "/version", deadlineMs: timeoutMs, signal });
    if (signal.aborted) return;
    report(isRefusal(answer) || answer.kind === "answer");
    let lastAt = identifiedAt();
    await clock.wait(intervalMs, signal);
    while (identifiedAt() > lastAt && !signal.aborted) {
      lastAt = identifiedAt();
      report(true);
      await clock.wait(Math.max(0, Math.min(intervalMs, lastAt + intervalMs - clock.now())), signal);
    }
  }
}

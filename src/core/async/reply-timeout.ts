// Limits how long a person waits for the reply to a command, whichever way the command came.

import type { Clock } from "../ports/clock.ts";
import type { Reply } from "../ports/surface.ts";
import { type Refusal, refuse } from "../refusal.ts";
import { withTimeout } from "./timeout.ts";

export type RefusalReply = Extract<Reply, { kind: "refusal" }>;

interface Waiting {
  readonly clock: Clock;
  /** Aborts at shutdown. */
  readonly leaving: AbortSignal;
}

const answerMs = 60_000;

const timeoutRefusal: Refusal = refuse(
  "busy",
  "The command did not finish within a minute.",
  "Check `/ops approvals` for your request before you try again.",
);

const stoppedRefusal: Refusal = refuse(
  "busy",
  "The bot was stopped before the command finished.",
  "Check `/ops approvals` for your request before you try again.",
);

/** Returns the reply, or a refusal after a minute or at shutdown, so that the person always gets an answer. */
export async function withReplyTimeout<T>({ clock, leaving }: Waiting, reply: Promise<T>): Promise<T | RefusalReply> {
  const shutdown = Promise.withResolvers<RefusalReply>();
  const onShutdown = (): void => shutdown.resolve({ kind: "refusal", refusal: stoppedRefusal });
  if (leaving.aborted) onShutdown();
  leaving.addEventListener("abort", onShutdown);

  try {
    const onTimeout = (): RefusalReply => ({ kind: "refusal", refusal: timeoutRefusal });
    return await Promise.race([withTimeout(clock, answerMs, reply, onTimeout), shutdown.promise]);
  } finally {
    leaving.removeEventListener("abort", onShutdown);
  }
}

// Limits how long a command may take, and defines the refusals for a timeout, a shutdown and overload.

import { withTimeout } from "../../../core/async/timeout.ts";
import type { Reply } from "../../../core/ports/surface.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { SlackContext } from "./context.ts";
import { type ReplyTarget, sendTransientNotice } from "./send-answer.ts";
import { withSlowSourceNotice } from "./still-waiting.ts";

export type RefusalReply = Extract<Reply, { kind: "refusal" }>;

/** Returns the reply, or a refusal after a minute or at shutdown, so that the person always gets an answer. */
export async function withReplyTimeout<T>(slack: SlackContext, reply: Promise<T>): Promise<T | RefusalReply> {
  const shutdown = Promise.withResolvers<RefusalReply>();
  const onShutdown = (): void => shutdown.resolve({ kind: "refusal", refusal: stoppedRefusal });
  if (slack.leaving.aborted) onShutdown();
  slack.leaving.addEventListener("abort", onShutdown);
  try {
    const onTimeout = (): RefusalReply => ({ kind: "refusal", refusal: timeoutRefusal });
    return await Promise.race([withTimeout(slack.clock, answerMs, reply, onTimeout), shutdown.promise]);
  } finally {
    slack.leaving.removeEventListener("abort", onShutdown);
  }
}

/** A fault becomes a refusal, so that a form does not wait for an answer that never comes. */
export function refuseOnFault<T>(slack: SlackContext, reply: Promise<T>): Promise<T | RefusalReply> {
  return reply.catch((error: unknown) => {
    slack.log.error("could not answer a form", { error: error instanceof Error ? error : null });
    return { kind: "refusal", refusal: faultRefusal };
  });
}

/** Like `withReplyTimeout`, and meanwhile tells the person which source is slow. */
export function askWithTimeout(slack: SlackContext, question: ReplyTarget, ask: () => Promise<Reply>): Promise<Reply> {
  return withSlowSourceNotice(
    slack.clock,
    (line) => sendTransientNotice(slack, line, question),
    () => withReplyTimeout(slack, ask()),
  );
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

const faultRefusal: Refusal = refuse(
  "busy",
  "The bot failed before it had an answer.",
  "Check `/ops approvals` for your request before you try again.",
);

export const overloadRefusal: Refusal = refuse(
  "busy",
  "The bot has too many commands at once.",
  "Nothing was done. Try again in a few seconds.",
);

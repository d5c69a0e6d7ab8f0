// Shows "is working…" in a thread of the bot's direct messages, as the agent view has them, while an answer takes time.

import { within } from "../../../core/async/within.ts";
import type { Origin } from "../../../core/ports/surface.ts";
import { failureOf, failureText } from "../failure.ts";
import type { SlackContext } from "./context.ts";

/** A faster answer costs no call. */
const quietMs = 700;

/** The status is a courtesy: an app without the agent view may be refused, and the answer never waits for it. */
export async function withThreadStatus<T>(talk: SlackContext, origin: Origin, work: Promise<T>): Promise<T> {
  const { channelId, threadTs } = origin;
  if (threadTs === null || !channelId.startsWith("D")) return work;
  const early = await within(talk.clock, quietMs, Promise.all([work]), () => null);
  if (early !== null) return early[0];
  const set = (status: string) =>
    talk.clients.urgent.call("assistant.threads.setStatus", { channel_id: channelId, thread_ts: threadTs, status });
  // Slack clears it when the bot posts a message, but an answer may be ephemeral.
  void set("is working…")
    .then(() => Promise.allSettled([work]))
    .then(() => set(""))
    .catch((error: unknown) => talk.log.debug("no status in a thread", { why: failureText(failureOf(error)) }));
  return work;
}

// Sends a "still waiting" line that names a slow data source while a command runs. The answer follows as usual.

import { withTimeout } from "../../../core/async/timeout.ts";
import { type OnWait, watchWaits } from "../../../core/async/waiting.ts";
import { type Message, message } from "../../../core/messages/message.ts";
import type { Clock } from "../../../core/ports/clock.ts";

/** Including the trip to Slack, the line appears within a second of the command. */
const quietMs = 700;
/** The minimum wait before a source is called slow, even if it was asked late. */
const minMs = 200;
/** The answer waits this long for the line, so that it appears below it. */
const orderMs = 300;

export const stillWaitingPrefix = "Still waiting for an answer from";

/** `say` must not throw. A command that waits for no source sets no timer. */
export async function withSlowSourceNotice<T>(
  clock: Clock,
  say: (line: Message) => Promise<void>,
  work: () => Promise<T>,
): Promise<T> {
  const dueAt = clock.now() + quietMs;
  const openWaits = new Map<AbortController, string>();
  let notified: Promise<void> | undefined;
  let isOver = false;
  const onWait: OnWait = (source) => {
    const wait = new AbortController();
    openWaits.set(wait, source);
    void clock.wait(Math.max(minMs, dueAt - clock.now()), wait.signal).then(() => {
      if (openWaits.has(wait) && !isOver) notified ??= say(waitingMessage(new Set(openWaits.values())));
    });
    return () => {
      openWaits.delete(wait);
      wait.abort("over");
    };
  };
  try {
    return await watchWaits(onWait, work);
  } finally {
    isOver = true;
    if (notified !== undefined) await withTimeout(clock, orderMs, notified, () => null);
  }
}

function waitingMessage(sources: ReadonlySet<string>): Message {
  const text = `${stillWaitingPrefix} ${new Intl.ListFormat("en").format(sources)}.`;
  return message(text, [{ kind: "text", icon: "wait", text: [text] }]);
}

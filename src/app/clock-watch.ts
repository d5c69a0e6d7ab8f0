// Blocks changes and posts a notice while the clock has jumped or is behind the newest audit record.
import { message } from "../core/messages/message.ts";
import type { Clock } from "../core/ports/clock.ts";
import type { Store } from "../core/ports/store.ts";
import { type Refusal, refuse } from "../core/refusal.ts";

export interface ClockWatch {
  /** Why nothing may be changed now, or null. */
  refusal(): Refusal | null;
  stop(): Promise<void>;
}

export interface ClockWatchOptions {
  readonly clock: Clock;
  readonly wrongClock: () => Refusal | null;
  readonly store: Pick<Store, "transact">;
  /** The time of the newest audit record from before this start. Later ones use the clock that is in doubt. */
  readonly newestAt: number;
  readonly channelId: string;
  /** Called after a message was added to the outbox. */
  readonly onQueued: () => void;
}

/** Leases, expiries and signatures depend on the time, and people notice seconds. */
const maxSkewMs = 5_000;
const intervalMs = 1_000;

export function watchClock(options: ClockWatchOptions): ClockWatch {
  const { clock, newestAt, wrongClock } = options;
  const refusal = (): Refusal | null => wrongClock() ?? behindRefusal(newestAt - clock.now());
  const stopping = new AbortController();
  let lastMessage = "";
  const run = async (): Promise<void> => {
    while (!stopping.signal.aborted) {
      const current = refusal();
      if ((current === null) !== (lastMessage === "")) {
        lastMessage = current?.message ?? "";
        await postClockNotice(options, current).catch(() => undefined);
      }
      await clock.wait(intervalMs, stopping.signal);
    }
  };
  const running = run();
  return {
    refusal,
    stop: () => {
      stopping.abort();
      return running;
    },
  };
}

/** The refusal for a wall clock that has moved away from the steady clock, or null. */
export function jumpRefusal(skewMs: number): Refusal | null {
  if (Math.abs(skewMs) <= maxSkewMs) return null;
  const seconds = Math.round(Math.abs(skewMs) / 1_000);
  return refuse(
    "clock-jumped",
    `All changes are refused: the clock of the bot's machine jumped ${seconds} s ${skewMs > 0 ? "ahead" : "back"}.`,
    "Admin: sync the clock by NTP; if it is right already, restart the bot. countersign doctor compares it with Slack's.",
  );
}

/** With the clock behind, an old approval would count as fresh again. */
function behindRefusal(behindMs: number): Refusal | null {
  if (behindMs <= maxSkewMs) return null;
  return refuse(
    "clock-jumped",
    `All changes are refused: the clock of the bot's machine is ${Math.round(behindMs / 1_000)} s behind the newest audit log entry.`,
    "Admin: sync the clock by NTP. countersign doctor compares it with Slack's.",
  );
}

async function postClockNotice(
  { store, clock, channelId, onQueued }: ClockWatchOptions,
  refusal: Refusal | null,
): Promise<void> {
  const text =
    refusal === null ? "The clock is right again: changes are allowed." : `${refusal.message} ${refusal.hint}`;
  const icon = refusal === null ? "ok" : "stop";
  await store.transact((tx) =>
    tx.outbox.put({
      key: `clock:${clock.now()}`,
      living: false,
      to: { channelId, thread: null },
      message: message(text, [{ kind: "text", icon, text: [text] }]),
      request: null,
      lane: "story",
    }),
  );
  onQueued();
}

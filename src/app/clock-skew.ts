// Tells the admins once that the machine's clock differs from Slack's. Changes go on: Slack decides about no expiry.
import { notice } from "../core/messages/notice.ts";
import type { Store, Tx } from "../core/ports/store.ts";
import { errorMessage } from "../core/text/error-message.ts";
import { dayMs } from "../core/time/duration.ts";
import type { SlackTime } from "../integrations/slack/slack-time.ts";
import type { AppContext } from "./base.ts";

interface SkewOptions extends Pick<AppContext, "clock" | "log" | "wrongClock"> {
  readonly slackTime: Pick<SlackTime, "aheadMs" | "listen">;
  readonly store: Pick<Store, "transact">;
  readonly channelId: string;
}

export function reportClockSkew(options: SkewOptions): void {
  const { slackTime, store, log, wrongClock } = options;
  let isReported = false;

  const check = (): void => {
    const aheadMs = slackTime.aheadMs();
    if (aheadMs === 0) isReported = false;
    // A clock that has jumped, or differs from the database's, has a notice of its own.
    if (aheadMs === 0 || isReported || wrongClock() !== null) return;

    isReported = true;
    store
      .transact((tx) => putNotice(tx, options, aheadMs))
      .then(
        () => log.warn("the machine's clock differs from slack's", { aheadMs }),
        (error: unknown) => {
          isReported = false;
          log.debug("could not tell that the clock differs from slack's", { why: errorMessage(error) });
        },
      );
  };
  slackTime.listen(check);
  check();
}

async function putNotice(tx: Tx, { clock, channelId }: SkewOptions, aheadMs: number): Promise<void> {
  // Restarts and other replicas find the same difference.
  if (!(await tx.seen.mark("clock-skew", clock.now() + dayMs))) return;

  const difference = `${Math.round(Math.abs(aheadMs) / 1_000)} s ${aheadMs > 0 ? "ahead of" : "behind"}`;
  const message = notice("warn", [
    `The clock of the bot's machine is ${difference} Slack's, so the times on cards and in the audit log are off. `,
    "Admin: sync the clock by NTP, then restart the bot.",
  ]);
  const to = { channelId, thread: null };
  await tx.outbox.put({ key: `clock-skew:${clock.now()}`, living: false, to, message, request: null, lane: "story" });
}

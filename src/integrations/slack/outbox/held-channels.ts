// Pauses a channel that the sharing guard has closed, and reports its waiting rows once each.
// The rows stay in the store as they are, so they keep their order and use up no attempts.

import type { HoldListener } from "../../../core/ports/held-messages.ts";
import type { OutboxReads } from "../../../core/ports/store.ts";
import type { OutboxRow } from "../../../core/records/outbox.ts";
import type { SlackSession } from "../connect.ts";
import { type Failure, failureText, isGone, isOutage, sharedCode } from "../failure.ts";
import { resendAfterMs } from "./after-failure.ts";
import type { InFlight } from "./in-flight.ts";

/** The guard answers from its cache, so this only sets how soon people hear of a newly held message. */
const sharedPauseMs = 2_000;
const pageSize = 200;

interface Hold {
  checks: number;
  /** The id of the last outbox row that was looked at for the listener. */
  reportedId: number;
}

export interface PostListener {
  /** Hears how each attempt to post a new message has ended. `failure` is null if it worked. Never rejects. */
  notePost?: ((channelId: string, failure: Failure | null) => Promise<void>) | undefined;
}

type HoldStore = Pick<OutboxReads, "after"> & Partial<HoldListener> & PostListener;

export class HeldChannels {
  readonly #session: SlackSession;
  readonly #store: HoldStore;
  readonly #inFlight: InFlight;
  readonly #holds = new Map<string, Hold>();
  /** By channel: the lease under which a hold of an earlier process was ended. */
  readonly #releasedUnder = new Map<string, number>();
  readonly #checking = new Map<string, Promise<boolean>>();

  constructor(session: SlackSession, store: HoldStore, inFlight: InFlight) {
    this.#session = session;
    this.#store = store;
    this.#inFlight = inFlight;
  }

  /** Whether the row must wait for a later round. `leaseStart`: since when this process has been the sender. */
  mustWait({ to: { channelId }, createdAt }: OutboxRow, leaseStart: number): Promise<boolean> {
    const isInherited = createdAt < leaseStart && this.#releasedUnder.get(channelId) !== leaseStart;
    const check = async (): Promise<boolean> => {
      const failure = await this.#session.sharing.check(channelId);
      if (failure !== null && !isGone(failure)) return this.#hold(channelId, failure).then(() => true);
      if (!isInherited && !this.#holds.has(channelId)) return false;
      const wasReported = (await this.#store.released?.(channelId)) === true;
      this.#holds.delete(channelId);
      this.#releasedUnder.set(channelId, leaseStart);
      if (wasReported) this.#inFlight.drainInOrder(channelId);
      return wasReported;
    };
    const checking = this.#checking.get(channelId) ?? check().finally(() => this.#checking.delete(channelId));
    this.#checking.set(channelId, checking);
    return checking;
  }

  async #hold(channelId: string, failure: Failure): Promise<void> {
    const { clock, log } = this.#session;
    const hold = this.#holds.get(channelId) ?? { checks: 0, reportedId: 0 };
    this.#holds.set(channelId, hold);
    const why = failureText(failure);
    const isShared = why === sharedCode;
    const retryMs = failure.kind === "rate-limited" ? failure.afterMs : resendAfterMs(hold.checks);
    this.#inFlight.rest(channelId, clock.now() + (isShared ? sharedPauseMs : retryMs));
    if (!isShared || hold.checks === 0) log.warn("message not sent yet: retrying", { channel: channelId, why });
    hold.checks += 1;
    await this.#store.notePost?.(channelId, failure);
    // An outage has its own alert, and no notice would get through.
    if (isOutage(failure)) return;
    for (let isFull = true; isFull;) {
      const page = await this.#store.after(hold.reportedId, pageSize);
      const rows = page.rows.filter(({ to }) => to.channelId === channelId);
      if (rows.length > 0) await this.#store.held?.({ channelId, lookupError: isShared ? null : why }, rows);
      isFull = page.rows.length === pageSize;
      hold.reportedId = page.rows.at(-1)?.id ?? page.lastId;
    }
  }
}

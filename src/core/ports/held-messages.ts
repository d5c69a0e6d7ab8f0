// The port through which the outbox reports that it holds a channel's messages.
import type { OutboxRow } from "../records/outbox.ts";

export interface ChannelHold {
  readonly channelId: string;
  /** Slack's code if it does not say who can read the channel. null: another organisation can, or is invited to. */
  readonly lookupError: string | null;
}

/** Each call may come twice. If it throws, it comes again. */
export interface HoldListener {
  held(hold: ChannelHold, rows: readonly OutboxRow[]): Promise<void>;
  /** The channel's messages are no longer held. Returns whether a hold had been reported, by any process. */
  released(channelId: string): Promise<boolean>;
}

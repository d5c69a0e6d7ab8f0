// Identifies a place in Slack: a channel, and a thread in it.

export interface Thread {
  readonly channelId: string;
  /** Slack's ts of the message that starts the thread; null until posted. */
  readonly ts: string | null;
}

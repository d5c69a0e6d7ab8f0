// The port for the watch verbs, which acts for the person who typed the command.
import type { Message } from "../../../core/messages/message.ts";
import type { Notice, Watch, WatchScope, WatchTopic } from "../../../core/records/watch.ts";
import type { Refusal } from "../../../core/refusal.ts";

export interface WatchRequest {
  readonly channelId: string;
  /** One for each cluster. */
  readonly scopes: readonly WatchScope[];
  /** null means all topics that the channel's account may read. */
  readonly topics: readonly WatchTopic[] | null;
  readonly forMs: number | null;
}

interface WatchList {
  readonly ofChannel: readonly Watch[];
  /** The person's own watches `until healthy`. */
  readonly own: readonly Watch[];
  /** Annotations and configured watches without a channel, as far as the person may read their namespaces. */
  readonly ignored: readonly Watch[];
}

export interface Watches {
  /** Starts all of the watches or none, and notifies the channel. An existing watch is updated. */
  begin(wanted: WatchRequest): Promise<Message | Refusal>;
  /** The person gets one direct message for each scope. */
  untilHealthy(scopes: readonly WatchScope[], forMs: number): Promise<Message | Refusal>;
  list(channelId: string): Promise<WatchList>;
  /** The channel's messages about an object or a namespace of this name that can be muted or are muted. */
  messagesAbout(channelId: string, name: string): Promise<readonly Notice[]>;
  /** Ends the watches that a command started, and notifies their channel. */
  end(watches: readonly Watch[]): Promise<Message | Refusal>;
}

declare module "../../../core/ports/index.ts" {
  interface Ports {
    readonly watches: Watches;
  }
}

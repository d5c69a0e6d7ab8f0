// The port for muting a watch's message, which acts for the person who typed the command.
import type { Notice } from "../../../core/records/watch.ts";
import type { Refusal } from "../../../core/refusal.ts";

export interface Mutes {
  /** An `until` of null ends the mute. Refuses unless the notice belongs to this channel. */
  set(mute: {
    readonly id: string;
    readonly channelId: string;
    readonly until: number | null;
  }): Promise<Notice | Refusal>;
}

declare module "../../../core/ports/index.ts" {
  interface Ports {
    readonly mutes: Mutes;
  }
}

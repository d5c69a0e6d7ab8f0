// The channels of the tests of the whole bot. They type in #general and read whole results there, so it is private.

import type { Channel } from "../../demo/slack/records.ts";
import { defaultChannels } from "../../demo/slack/seed.ts";

export const privateChannels: readonly Channel[] = defaultChannels.map((channel) =>
  channel.isGeneral ? { ...channel, kind: "private", isGeneral: false } : channel,
);

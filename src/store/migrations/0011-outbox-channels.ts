// Adds the channel to each outbox message, so that one channel's long backlog does not delay the others.
import type { Migration } from "../migrate.ts";

/** Older rows have an empty channel. They are sent as one group, in order. */
export const outboxChannels: Migration = {
  name: "0011-outbox-channels",
  statements: [
    "ALTER TABLE outbox ADD COLUMN channel TEXT NOT NULL DEFAULT ''",
    "CREATE INDEX outbox_channel ON outbox (channel, position) WHERE dropped IS NULL",
  ],
};

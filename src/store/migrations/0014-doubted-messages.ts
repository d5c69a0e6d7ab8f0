// Adds the time until which an earlier send of a living message may still reach Slack and overwrite a newer one.
import type { Migration } from "../migrate.ts";

export const doubtedMessages: Migration = {
  name: "0014-doubted-messages",
  statements: ["ALTER TABLE outbox ADD COLUMN doubt_until BIGINT NOT NULL DEFAULT 0"],
};

// Adds the tables of applied releases: their members, and what their last requests replaced, encrypted.
import type { Migration } from "../migrate.ts";

export const appliedReleases: Migration = {
  name: "0029-applied-releases",
  statements: [
    `CREATE TABLE release_members (
      cluster_uid TEXT NOT NULL,
      object TEXT NOT NULL,
      release_name TEXT NOT NULL,
      body TEXT NOT NULL,
      PRIMARY KEY (cluster_uid, object)
    )`,
    "CREATE INDEX release_members_release ON release_members (cluster_uid, release_name)",
    `CREATE TABLE release_requests (
      request TEXT NOT NULL PRIMARY KEY,
      cluster_uid TEXT NOT NULL,
      release_name TEXT NOT NULL,
      position BIGINT NOT NULL,
      encrypted TEXT NOT NULL
    )`,
    "CREATE INDEX release_requests_release ON release_requests (cluster_uid, release_name, position)",
  ],
};

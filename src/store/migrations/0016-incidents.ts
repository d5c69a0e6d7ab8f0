// Adds tables for incidents with their channels, timelines, reports and alerts, and for temporary changes.
import type { Migration } from "../migrate.ts";

export const incidents: Migration = {
  name: "0016-incidents",
  statements: [
    "CREATE TABLE timed_changes (id TEXT NOT NULL PRIMARY KEY, body TEXT NOT NULL)",
    `CREATE TABLE incidents (
      id TEXT NOT NULL PRIMARY KEY,
      number BIGINT NOT NULL UNIQUE,
      state TEXT NOT NULL,
      declared_at BIGINT NOT NULL,
      ended_at BIGINT,
      finished_at BIGINT,
      part_of TEXT NOT NULL,
      body TEXT NOT NULL
    )`,
    "CREATE INDEX incidents_state ON incidents (state, number)",
    "CREATE TABLE incident_owners (incident TEXT NOT NULL, owner TEXT NOT NULL, PRIMARY KEY (incident, owner))",
    "CREATE TABLE private_requests (request TEXT NOT NULL PRIMARY KEY, incident TEXT NOT NULL)",
    "CREATE TABLE incident_channels (channel TEXT NOT NULL PRIMARY KEY, incident TEXT NOT NULL)",
    `CREATE TABLE incident_entries (
      key TEXT NOT NULL,
      incident TEXT NOT NULL,
      at BIGINT NOT NULL,
      seq BIGINT NOT NULL,
      kind TEXT NOT NULL,
      request TEXT,
      body TEXT NOT NULL,
      PRIMARY KEY (key, incident)
    )`,
    "CREATE INDEX incident_entries_time ON incident_entries (incident, at, seq)",
    "CREATE TABLE pruned_private (key TEXT NOT NULL PRIMARY KEY)",
    `CREATE TABLE incident_reports (
      incident TEXT NOT NULL,
      version BIGINT NOT NULL,
      body TEXT NOT NULL,
      content TEXT NOT NULL,
      PRIMARY KEY (incident, version)
    )`,
    "CREATE TABLE incident_alerts (key TEXT NOT NULL PRIMARY KEY, fingerprint TEXT NOT NULL, incident TEXT NOT NULL, firing BIGINT NOT NULL)",
    "CREATE INDEX incident_alerts_fingerprint ON incident_alerts (fingerprint, firing)",
    "CREATE INDEX incident_alerts_incident ON incident_alerts (incident)",
  ],
};

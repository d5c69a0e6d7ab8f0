// Adds the tables of passkeys, of Slack's last answers about people, and of what the web page keeps for a browser.
import type { Migration } from "../migrate.ts";

export const webPage: Migration = {
  name: "0026-web-page",
  statements: [
    "CREATE TABLE passkeys (id TEXT NOT NULL PRIMARY KEY, body TEXT NOT NULL)",
    "CREATE TABLE slack_answers (id TEXT NOT NULL PRIMARY KEY, body TEXT NOT NULL)",
    "CREATE TABLE web_sessions (id TEXT NOT NULL PRIMARY KEY, expires_at BIGINT NOT NULL, encrypted TEXT NOT NULL)",
  ],
};

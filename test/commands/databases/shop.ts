// The entry of a database for tests that never connect to it.
import type { DatabaseEntry } from "../../../src/core/config/databases.ts";

export const shop: DatabaseEntry = {
  name: "shop",
  url: "postgres://shop.invalid/shop",
  environment: "production",
  workloads: [{ cluster: "production", namespace: "shop", name: "checkout" }],
  tls: true,
  connectTimeoutMs: 5_000,
  logins: { read: { user: "reader" }, write: { user: "writer" } },
  limits: {
    read: { timeoutMs: 5_000, maxTimeoutMs: 60_000, maxRows: 100, maxBytes: 4_096 },
    write: { timeoutMs: 5_000, maxTimeoutMs: 30_000, maxRows: 10, lockTimeoutMs: 1_000 },
  },
};

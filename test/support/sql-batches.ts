// Configures the whole bot for writes in batches.
import { parse, stringify } from "yaml";
import type { TestDatabase } from "../postgres/databases.ts";
import { withWrites } from "./sql-writes.ts";

/** As `withWrites`, and Ben approves batches too. */
export function withBatches(...databases: readonly TestDatabase[]): (text: string) => string {
  return (text) => {
    const config = parse(withWrites(...databases)(text));
    const approvals = { count: 1, from: "payments-leads" };
    config.policy.rules.push({ name: "backfills", when: { sql: "write", risks: "batches" }, approvals });
    for (const { limits } of config.databases) limits.long = { maxRows: 5_000_000, maxLag: "1s" };
    return stringify(config);
  };
}

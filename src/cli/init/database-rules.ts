// Writes the starting rules for SQL and outages in a database, for the logins that it has.

import type { LoginKind } from "../../core/config/databases.ts";
import { at, type JsonObject } from "../../core/json/json.ts";
import type { Draft } from "./draft.ts";
import { type Approvals, allGroups, detectStartingPolicy, requireSignedInApprovers } from "./policies.ts";

interface NewDatabase {
  readonly name: string;
  readonly environment: string;
  readonly logins: readonly LoginKind[];
}

/** A policy that `init` did not write has other groups, so its rules are only printed. */
export function addDatabaseRules(draft: Draft, database: NewDatabase): void {
  const approvals = detectStartingPolicy(draft);
  const rules = listRules(database, approvals === undefined ? 1 : approvals);
  if (rules.length === 0) {
    draft.manualSteps.push("Nobody can run SQL until a rule permits it: docs/use/sql.md#rules-for-sql");
    return;
  }
  if (approvals === undefined) {
    const lines = rules.map((rule) => `\n  - ${JSON.stringify(rule)}`).join("");
    draft.manualSteps.push(`Nobody can run SQL yet. Add rules like these, with your own groups:${lines}`);
    return;
  }
  for (const rule of rules) draft.config.addNamed(["policy", "rules"], rule);
  if (at(draft.config.json, "identity") !== undefined) requireSignedInApprovers(draft);
  const added = rules.map(({ name }) => name).join(", ");
  draft.manualSteps.push(`Review the new rules (${added}): docs/use/sql.md#rules-for-sql`);
}

/**
 * The undo of a DELETE can fire a trigger that the DELETE did not. The bound of the rule for writes still holds, because
 * the rules must permit a statement before the bot looks for its triggers.
 */
const undoWithCode = { verbs: "sql", sql: "write", args: { undo: "r-*" }, risks: "hidden-code" };

/** None permits DDL, or a write whose rows can't be counted, except for an undo. */
function listRules({ name, environment, logins }: NewDatabase, count: Approvals) {
  const approved = environment === "staging" ? { allow: true } : { approvals: { count, from: "approvers" } };
  const rule = (login: LoginKind, purpose: string, when: JsonObject, effect: JsonObject) =>
    logins.includes(login)
      ? [{ name: `db-${name}-${purpose}`, when: { ...when, databases: name, groups: allGroups }, ...effect }]
      : [];
  const outages = rule("monitor", "outages", { verbs: ["db", "db slow"] }, { allow: true });
  if (count === null) return outages;
  return [
    ...rule("read", "reads", { sql: "read" }, approved),
    ...rule("write", "writes", { sql: "write" }, { limits: { rows: 100 }, ...approved }),
    ...rule("write", "undos", undoWithCode, { ...approved, replaces: `db-${name}-writes` }),
    ...outages,
    ...rule("monitor", "sessions", { verbs: ["db cancel", "db kill"] }, approved),
  ];
}

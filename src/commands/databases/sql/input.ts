// Says what approvers approve of SQL, as far as its text tells: its kind, its limits, its tables and its locks.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { distinct } from "../../../core/lists.ts";
import { type SqlInput, type SqlKind, sqlKinds } from "../../../core/records/sql.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import { formatSqlName, listTableUses, toSqlTable } from "../../../core/sql/table-uses.ts";
import { checkBatchFlag } from "./batches.ts";
import { chooseLimits, type WantedLimits } from "./limits.ts";
import { checkAlone, needsNoTransaction } from "./maintenance.ts";
import { addedKinds, checkResultFlags, type ResultFlags } from "./result-flags.ts";
import { checkAsOwner } from "./session/as-owner.ts";
import { checkLoginView } from "./session/row-security.ts";
import type { SqlSource } from "./text.ts";

export interface WantedSql extends WantedLimits, ResultFlags {
  readonly source: SqlSource;
  readonly asOwner?: boolean | undefined;
  readonly loginView?: boolean | undefined;
}

/** As the owner, any statement can do what a DO block can. Hidden columns don't bind it, so it returns no rows. */
const ownerKinds: readonly SqlKind[] = ["ddl", "write"];
const ownerCode = "statements as the owner";

export function buildInput(
  entry: DatabaseEntry,
  wanted: WantedSql,
  statements: readonly SqlStatement[],
): SqlInput | Refusal {
  const found = wanted.asOwner ? ownerKinds : [...statements.flatMap(listKinds), ...addedKinds(wanted, statements)];
  const badFlag =
    checkBatchFlag(wanted, statements) ??
    checkAlone(statements, wanted.rows) ??
    checkAsOwner(wanted, entry, statements) ??
    checkResultFlags(wanted, found) ??
    checkLoginView(wanted, found);
  if (badFlag !== null) return badFlag;
  const [kind = "read", ...otherKinds] = sqlKinds.filter((one) => found.includes(one)).toReversed();
  const isLong = wanted.isLong || statements.some(needsNoTransaction);
  const limits =
    checkStatements(wanted.source, statements) ?? chooseLimits(entry, [kind, ...otherKinds], { ...wanted, isLong });
  if (isRefusal(limits)) return limits;
  const hiddenCode = listHiddenCode(wanted, statements);
  const uncounted = distinct(statements.flatMap(({ uncountable }) => uncountable ?? []));
  const lostData = distinct(statements.flatMap((statement) => statement.lostData));
  const locks = distinct(statements.flatMap(lockLines));
  return {
    ...wanted.source,
    kind,
    ...(otherKinds.length > 0 && { otherKinds }),
    ...limits,
    ...fromFlags(wanted),
    countable: uncounted.length === 0,
    tables: listTableUses(statements).map(toSqlTable),
    ...(hiddenCode.length > 0 && { hiddenCode }),
    ...(uncounted.length > 0 && { uncounted }),
    ...(lostData.length > 0 && { lostData }),
    ...(locks.length > 0 && { locks }),
  };
}

const fromFlags = (wanted: WantedSql): Partial<SqlInput> => ({
  ...(wanted.rows !== undefined && { isExact: true }),
  ...(wanted.asOwner && { asOwner: true }),
  ...(wanted.loginView && { loginView: true }),
  ...(wanted.json && { asJson: true }),
  ...(wanted.batch !== undefined && { batches: { size: wanted.batch } }),
});

function listHiddenCode({ asOwner }: WantedSql, statements: readonly SqlStatement[]): readonly string[] {
  const code = distinct(statements.filter(({ hasHiddenCode }) => hasHiddenCode).map(codeName));
  return asOwner ? [...code, ownerCode] : code;
}

const codeName = ({ command }: SqlStatement): string => (command === "DO" ? "DO block" : command);

function listKinds({ kind, command, hasReturning, writes }: SqlStatement): readonly SqlKind[] {
  if (command === "DO" || command === "CALL") return ["ddl", "write"];
  const returnsRows = hasReturning || /^(?:SELECT(?! INTO)|VALUES|EXPLAIN)/.test(command);
  // `CREATE TABLE … AS WITH gone AS (DELETE …)` is DDL, and deletes rows too.
  const kinds: readonly SqlKind[] = writes.length > 0 ? [kind, "write"] : [kind];
  return returnsRows ? [...kinds, "read"] : kinds;
}

function checkStatements(source: SqlSource, statements: readonly SqlStatement[]): Refusal | null {
  const unbound = statements.flatMap(({ parameters }) => parameters).find((n) => n > (source.values?.length ?? 0));
  if (unbound === undefined) return null;
  return refuse("sql-refused", `The parameter $${unbound} has no value.`, "Write the value itself.");
}

/** Every statement keeps DDL from its tables, which is not worth a line. */
export const lockLines = ({ locks }: Pick<SqlStatement, "locks">): readonly string[] =>
  locks
    .filter(({ blocks }) => blocks !== "ddl")
    .map(({ relation, effect }) => `${relation === null ? "further tables" : formatSqlName(relation)}: ${effect}`);

// Answers the questions about an undo that change nothing.

import { listAt } from "../../../core/json/json.ts";
import { tryJson } from "../../../core/json/read-json.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { DatabaseUndo } from "../../../core/sql/saved-rows.ts";
import { type SqlSession, sessionSettings } from "../../../core/sql/session.ts";
import { visible } from "../../../core/text/visible.ts";
import { beginReadOnly } from "../inspect/explain.ts";
import type { Connector, Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { setLocal } from "../session/set-local.ts";
import { findBlockers } from "./blockers.ts";
import { findAltered } from "./catalog.ts";
import { planSaving } from "./plan.ts";
import { listReadable } from "./readable.ts";
import { followRenames } from "./renames.ts";
import { hasSecondSession } from "./second-session.ts";
import { mayBeTooLarge } from "./size.ts";
import { buildUndo } from "./statement.ts";

const withinMs = 10_000;

export function createUndo(connector: Connector): DatabaseUndo {
  return {
    forecast: (sql, statements) =>
      inCatalog(connector, { login: "write", planned: sql }, async (session, path) => {
        const plan = await planSaving(session, { sql, statements }, path);
        if (plan.kind === "none") return plan;

        const planned = [...plan.tables.values()];
        const tables = planned.map(({ shape }) => shape);
        const standIns = planned.map(({ standIn }) => standIn).filter(({ rows }) => rows.length > 0);
        const unvalidated = planned.flatMap((table) => table.unvalidated);
        const possible = { kind: plan.kind, tables, unvalidated, standIns };
        if (planned.some(({ onlyStamps }) => onlyStamps === null)) return possible;
        return { ...possible, onlyStamps: planned.flatMap(({ onlyStamps }) => onlyStamps ?? []) };
      }),
    hasSecondSession: () => hasSecondSession(connector),
    mayBeTooLarge: async (tables, sql) =>
      (await inCatalog(connector, { login: "write" }, (session) => mayBeTooLarge(session, tables, sql))) === true,
    followRenames: (tables, login) => inCatalog(connector, { login }, (session) => followRenames(session, tables)),
    findBlockers: (tables, session) => findBlockers(connector, tables, session),
    statement(tables) {
      const { text, bound } = buildUndo(tables);
      return { text, values: bound.map(() => "[]") };
    },
    checkShapes: (shapes) =>
      inCatalog(connector, { login: "write" }, async (session) => {
        const altered = await findAltered(session, shapes);
        return altered === null
          ? null
          : refuse("no-history", visible(altered), "Restore the rows with SQL of your own.");
      }),
    listReadable: (shapes) =>
      inCatalog(connector, { login: "read" }, (session) => listReadable(session, shapes, connector.entry)),
  };
}

async function inCatalog<T>(
  connector: Connector,
  { login, planned = {} }: { readonly login: "read" | "write"; readonly planned?: SqlSession },
  work: (session: Session, path: readonly string[]) => Promise<T>,
): Promise<T | Refusal> {
  try {
    return await connector.withSession({ login, withinMs }, async (session) => {
      await beginReadOnly(session, withinMs);
      await setLocal(session, sessionSettings(planned));
      const { rows } = await session.query("SELECT pg_catalog.array_to_json(pg_catalog.current_schemas(true))");
      await session.query("SET LOCAL search_path = pg_catalog");
      const result = await work(session, listAt(tryJson(rows[0]?.[0] ?? "")).map(String));
      await session.query("ROLLBACK");
      return result;
    });
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    const message = `The bot can't read the catalog of database ${connector.entry.name}: ${error.message}.`;
    return { ...refuse("target-unreachable", message, "Try again."), isRetryable: true };
  }
}

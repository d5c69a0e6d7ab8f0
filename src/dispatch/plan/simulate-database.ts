// Simulates the policy question of a command on a database without a plan.

import { databasePlaces, sqlPlaces } from "../../changes/database-places.ts";
import { sqlRisks } from "../../changes/drafts/database.ts";
import type { DatabaseEntry } from "../../core/config/databases.ts";
import type { NamedQuery } from "../../core/named/query.ts";
import type { Place, Question } from "../../core/policy/policy.ts";
import type { SimulatedSql } from "../../core/policy/policy-case.ts";
import { type DatabaseScope, type SqlInput, sqlTraits, sqlVerb } from "../../core/records/sql.ts";
import { isTextParam } from "../../core/verbs/text-params.ts";
import { systemPlace } from "./read-question.ts";

interface DatabaseSimulation {
  readonly databases: readonly (DatabaseScope & Partial<Pick<DatabaseEntry, "limits">>)[];
  readonly namedQueries: readonly NamedQuery[];
  readonly environmentOf: (cluster: string) => string;
  readonly sql: SimulatedSql | undefined;
}

/** The argument `database` says where. Without it, the question is about any database that the given places use. */
export function simulateDatabaseCommand(question: Question, simulation: DatabaseSimulation): Question {
  const { databases, environmentOf, sql = { kind: "write" } } = simulation;
  const database = databases.find(({ name }) => name === question.args.database);
  const places = database === undefined ? anyDatabase(question.places) : databasePlaces(database, environmentOf);
  if (question.verb !== sqlVerb) return { ...question, places };
  const query = simulation.namedQueries.find(({ name }) => name === question.args.query);
  const ownLimit = query?.kind === "read" ? database?.limits?.read.maxRows : undefined;
  const fixed = query && { kind: query.kind, maxRows: query.maxRows ?? ownLimit ?? null };
  const input = { ...simulatedInput(sql, question), ...fixed };
  const risks = [
    ...new Set([...question.risks, ...(sql.risk ? [sql.risk] : []), ...sqlRisks(input).map(({ kind }) => kind)]),
  ];
  const args = Object.entries(question.args).filter(([key]) => !isTextParam(sqlTraits.runsText, key));
  return { ...question, args: Object.fromEntries(args), places: sqlPlaces(places, input), risks };
}

function anyDatabase(places: readonly Place[]): readonly Place[] {
  if (places.length === 0) return [systemPlace(sqlTraits.system, { cluster: "", environment: "" })];
  return places.map((place) => ({ ...systemPlace(sqlTraits.system, place), namespace: place.namespace }));
}

/** It has one row unless more are given, and can be counted unless a given risk says otherwise. */
function simulatedInput({ kind, rows }: SimulatedSql, { args, risks }: Question): SqlInput {
  const uncounted = ["hidden-code", "foreign-table", "data-loss", "unbounded"];
  const typedRows = /^\d+$/.test(args.maxRows ?? "") ? Number(args.maxRows) : 1;
  const name = args[sqlTraits.runsText.namedBy];
  const countable = !risks.some((risk) => uncounted.includes(risk));
  return { text: "", kind, maxRows: rows ?? typedRows, countable, timeoutMs: 0, tables: [], ...(name && { name }) };
}

// Evaluates a rule's conditions on databases, and keeps one kind of SQL from doing what another is denied.

import type { Match } from "../../core/policy/match.ts";
import type { Place, Question } from "../../core/policy/policy.ts";
import { isDatabaseVerb, type SqlKind, sqlKinds, sqlTraits } from "../../core/records/sql.ts";
import { type Condition, makeCondition, yesOrNo } from "./condition.ts";
import { matchName } from "./match-name.ts";

/** Such a rule was written with databases in mind, so it needs no `system`. */
export const namesDatabases = ({ system, databases, verbs }: Match): boolean =>
  system === undefined && (databases !== undefined || verbs.some(isDatabaseVerb));

export function databaseConditions({ databases, sql: kinds }: Match, { system, name, sql }: Place): Condition[] {
  const actual = system === sqlTraits.system ? name || "any" : "none";
  const isNamed = system === sqlTraits.system ? matchName(databases ?? [], name) : "no";
  const isKind = yesOrNo(sql !== undefined && kinds?.includes(sql.kind) === true);
  return [
    ...(databases ? [makeCondition("database", actual, databases, actual !== "none" && !name ? "open" : isNamed)] : []),
    ...(kinds ? [makeCondition("sql", sql?.kind ?? "none", kinds, isKind)] : []),
  ];
}

/** DDL can change rows, a free write can show data in an error, and its hidden code can do anything. */
function reachableKinds(kind: SqlKind, { risks, args }: Question): readonly SqlKind[] {
  if (kind !== "write") return kind === "ddl" ? sqlKinds : [kind];
  if (args[sqlTraits.runsText.namedBy]) return [kind];
  return risks.includes("hidden-code") ? sqlKinds : ["read", kind];
}

/** The question as each kind of SQL that it could stand in for. Denials and freezes of those hold for it too. */
export function asReachableKinds(question: Question): readonly Question[] {
  return sqlKinds.flatMap((kind) => {
    const places = question.places.flatMap(({ sql, ...place }) =>
      sql !== undefined && reachableKinds(sql.kind, question).includes(kind) ? { ...place, sql: { ...sql, kind } } : [],
    );
    const verbKinds = kind === "read" ? (["change", "read"] as const) : (["change"] as const);
    return places.length === 0 ? [] : verbKinds.map((verbKind) => ({ ...question, verbKind, places }));
  });
}

const unboundedWrite = { kind: "write", rows: null } as const;

/** A freeze holds a plain read only if it lists reads. One of the environment of a workload's cluster holds too. */
export function asSeenByFreeze({ sql: frozenKinds }: Match, question: Question): readonly Question[] {
  const isSql = question.places.some(({ sql }) => sql !== undefined);
  const writes = question.places.flatMap((at) => (at.sql?.callsDefiner ? { ...at, sql: unboundedWrite } : []));
  return (isSql ? asReachableKinds({ ...question, places: [...question.places, ...writes] }) : [question]).map(
    (one) => {
      const held = one.places.filter(({ sql }) => sql?.kind !== "read" || frozenKinds?.includes("read"));
      const others = held.flatMap((at) => (at.clusterEnvironment ? { ...at, environment: at.clusterEnvironment } : []));
      return isSql || others.length > 0 ? { ...one, places: [...held, ...others] } : one;
    },
  );
}

// Finds rules about SQL that don't do what they seem to.

import type { PolicyProblem } from "../../core/config/config.ts";
import type { Match } from "../../core/policy/match.ts";
import type { Rule } from "../../core/policy/policy.ts";
import { longSqlKinds, longSqlRisks } from "../../core/policy/risk.ts";
import type { BreakGlass } from "../../core/records/break-glass.ts";
import { sqlKinds, sqlTraits, sqlVerb } from "../../core/records/sql.ts";
import { matchesAnyWildcard } from "../../core/text/glob.ts";

type Path = readonly (string | number)[];

function kindProblems(actual: string, path: Path): readonly PolicyProblem[] {
  if (sqlKinds.some((kind) => kind === actual)) return [];
  const long = longSqlRisks.find((risk) => risk === actual);
  if (long !== undefined)
    return [{ path, message: `This is a risk. Write “sql: ${longSqlKinds[long]}, risks: ${long}”` }];
  return [{ path, message: `There is no kind of SQL “${actual}”`, actual, known: sqlKinds }];
}

/** Naming the risk is not enough: the entry must cover the kind of SQL too, or named queries. */
function longRiskProblems({ sql, verbs }: Match, listed: readonly string[], path: Path): readonly PolicyProblem[] {
  return longSqlRisks
    .filter((risk) => listed.includes(risk) && !(sql?.includes(longSqlKinds[risk]) ?? verbs.includes(sqlVerb)))
    .map((risk) => ({
      path,
      message: `This does not permit ${risk} until “when” has “sql: ${longSqlKinds[risk]}”`,
      isWarning: true,
    }));
}

export function longSqlProblems({ match, longSql = [] }: BreakGlass): readonly PolicyProblem[] {
  const path = ["breakglass", "longSql"];
  const unknown = longSql.filter((actual) => !longSqlRisks.includes(actual));
  return [
    ...unknown.map((actual) => ({ path, message: `There is no long SQL “${actual}”`, actual, known: longSqlRisks })),
    ...longRiskProblems(match, longSql, path),
  ];
}

export function sqlMatchProblems(match: Match, path: Path): readonly PolicyProblem[] {
  const { sql = [], databases, verbs, verbKinds, system } = match;
  const problems = sql.flatMap((actual, index) => kindProblems(actual, [...path, "sql", index]));
  const add = (key: string, message: string) => problems.push({ path: [...path, key], message });
  if (sql.length > 0 && !verbs.includes(sqlVerb))
    add("verbs", `With “sql”, “verbs” must list ${sqlVerb} or be left out`);
  else if (sql.length > 0 && verbs.length > 1 && path[0] !== "breakglass")
    add("verbs", `With “sql” only the verb ${sqlVerb} matches. Leave “verbs” out, and give the others their own entry`);
  if (sql.length > 0 && verbKinds.length > 0 && !verbKinds.includes("change"))
    add("actions", "To the policy all SQL is a change, also a read. Leave “actions” out, and write “sql: read”");
  if ((sql.length > 0 || databases) && system && !matchesAnyWildcard(system, sqlTraits.system))
    add("system", `Databases are in the system ${sqlTraits.system}, so this never matches. Leave “system” out`);
  return problems;
}

export function sqlRuleProblems({ match, effect, limits }: Rule, path: Path): readonly PolicyProblem[] {
  if (effect.kind === "deny") return [];
  if (limits?.rows !== undefined && match.sql?.includes("ddl") === true) {
    const message = "DDL has no count of rows, so this limit refuses all of it. Give ddl a rule of its own";
    return [{ path: [...path, "limits", "rows"], message }];
  }
  const listed = [...match.risks, ...(match.newRisks ?? [])];
  const long = longRiskProblems(match, listed, [...path, "when"]);
  if (long.length > 0) return long;
  const namesRisk = listed.includes(sqlTraits.runsText.risk);
  if (effect.kind !== "allow" || !namesRisk || match.sql !== undefined || limits !== undefined) return [];
  const message = "This permits no free SQL until it lists the kinds, as in “sql: [read, write]”";
  return [{ path: [...path, "when"], message, isWarning: true }];
}

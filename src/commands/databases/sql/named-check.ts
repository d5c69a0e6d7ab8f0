// Checks a named query with the parser: before its configuration is approved, in `doctor`, and before each plan.

import type { Config } from "../../../core/config/config.ts";
import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { fillWord, listPlaceholders } from "../../../core/named/command.ts";
import { type NamedQuery, numberPlaceholders } from "../../../core/named/query.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { SqlParser } from "../../../core/sql/statements.ts";
import { buildInput } from "./input.ts";
import { addedKinds } from "./result-flags.ts";
import { withSession } from "./session/choose.ts";

type Parser = Pick<SqlParser, "readStatements">;

export interface BrokenQuery {
  readonly name: string;
  readonly why: string;
}

/** Needs no connection, and does not call the parser unless there is a named query. */
export async function findBrokenQueries(
  { namedQueries, databases }: Pick<Config, "namedQueries" | "databases">,
  parser: Parser,
): Promise<readonly BrokenQuery[]> {
  const broken: BrokenQuery[] = [];
  for (const query of namedQueries) {
    const own = databases.filter(({ name }) => query.databases.includes(name));
    const why = await checkInEach(query, own, parser);
    if (why !== null) broken.push({ name: query.name, why });
  }
  return broken;
}

/** The other databases get only the check for secrets. The configuration's own checks have compared their limits. */
async function checkInEach(
  query: NamedQuery,
  databases: readonly DatabaseEntry[],
  parser: Parser,
): Promise<string | null> {
  const [first, ...others] = databases;
  for (const entry of others) {
    const statements = await parser.readStatements(numberPlaceholders(query.sql).text, { entry });
    if (isRefusal(statements)) return describe(statements);
  }
  return first === undefined ? "It has no database." : checkQuery(query, first, parser);
}

/** Whoever wrote the query can also say that its table holds no secrets. */
const describe = ({ code, message, hint }: Refusal): string =>
  code === "contains-credential" ? `${message} ${hint}` : message;

/** Returns what is wrong, or null. */
export async function checkQuery(query: NamedQuery, database: DatabaseEntry, parser: Parser): Promise<string | null> {
  const { text, parameters } = numberPlaceholders(query.sql);
  const statements = await parser.readStatements(text, { entry: database });
  if (isRefusal(statements)) return describe(statements);
  const misplaced = await checkPlaceholders(query.sql, database, parser);
  if (misplaced !== null) return misplaced;
  const ddl = statements.find((one) => one.kind === "ddl" && !one.canExplain && one.parameters.length > 0);
  if (ddl !== undefined) return `PostgreSQL binds no value in ${ddl.command}, at line ${ddl.line}.`;
  const write = addedKinds({ write: query.kind === "write" }, statements).length > 0;
  const wanted = { source: { text, values: parameters }, maxRows: 1, timeoutMs: query.timeoutMs, write };
  const input = buildInput(database, { ...wanted, asOwner: query.asOwner, loginView: query.loginView }, statements);
  if (isRefusal(input)) return input.message;
  const limited = { ...input, timeoutMs: query.timeoutMs ?? input.timeoutMs };
  const inSession = statements[0]?.frame && withSession(limited, database, statements);
  if (isRefusal(inSession)) return inSession.message;
  const { kind, otherKinds = [] } = input;
  if (kind !== query.kind) return `Its entry has the kind ${query.kind}, but its SQL has the kind ${kind}.`;
  return otherKinds.length > 0 && query.maxRows === undefined ? "It is more than DDL, so it needs “maxRows”." : null;
}

/** Above every number that a query of the allowed length can need. */
const firstProbe = 10_000;

/** Gives each placeholder a number of its own, so that one in quotes is found even if another has its name. */
async function checkPlaceholders(sql: string, entry: DatabaseEntry, parser: Parser): Promise<string | null> {
  let next = firstProbe;
  const statements = await parser.readStatements(fillWord(sql, { get: () => `$${next++}` }), { entry });
  if (isRefusal(statements)) return statements.message;
  const bound = statements.flatMap(({ parameters }) => parameters);
  const lost = listPlaceholders(sql).find((_, index) => !bound.includes(firstProbe + index))?.name;
  if (lost !== undefined)
    return `{${lost}} is inside quotes, a comment or a word, where no value is bound. Join texts with ||, as in {${lost}} || '%'.`;
  const numbered = bound.find((number) => number < firstProbe || number >= next);
  return numbered === undefined ? null : `It has $${numbered}. Write a parameter's name in braces instead.`;
}

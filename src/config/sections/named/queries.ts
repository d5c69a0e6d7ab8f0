// Defines the `namedQueries` section, and checks all of it that needs no parser of SQL.

import type { Config } from "../../../core/config/config.ts";
import type { DatabaseEntry } from "../../../core/config/databases.ts";
import * as s from "../../../core/config/settings.ts";
import type { Json } from "../../../core/json/json.ts";
import { listPlaceholders } from "../../../core/named/command.ts";
import { type NamedQuery, numberPlaceholders } from "../../../core/named/query.ts";
import { longLimits } from "../../../core/sql/long-work.ts";
import { formatDuration } from "../../../core/time/duration.ts";
import { checkCommandText, maxScriptLength } from "../../../core/verbs/command-checks.ts";
import { checkThatText, prefixProblemPaths, uniqueNames } from "../../checks.ts";
import { name } from "../../kinds.ts";
import { checkKnownName } from "../../suggestion.ts";
import { toParameters } from "../runbooks/parameters.ts";
import { listedValueProblems, namedParameters } from "./parameters.ts";
import { entryVersion } from "./version.ts";
import { formatUnknownPlaceholder } from "./word-checks.ts";

const entry = s.object("SQL that `sql` runs by its name.", ["name", "description", "databases", "sql"], {
  name: name("What people type after the database, and what rules match: lower-case letters, digits and dashes.", {
    pattern: "^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$",
    examples: ["find-order"],
    check: checkThatText((text) => text !== "because", "has another meaning after “sql”."),
  }),
  description: s.text("What it does. Help, forms and the card show it.", { maxLength: 200 }),
  databases: s.names("The databases in which it may run.", { examples: ["shop"] }),
  sql: s.text("One read, or statements that run in one transaction. `{name}` is a bound value, without quotes.", {
    maxLength: maxScriptLength,
  }),
  parameters: namedParameters("By name. The SQL uses them as `{name}`."),
  kind: s.choice(["read", "write", "ddl"])("The strongest kind of its statements. Any other is refused.", {
    default: "read",
  }),
  maxRows: s.whole("The most rows that it may change, which a write must say, or that a read returns.", { minimum: 0 }),
  timeout: s.duration("Its time limit. Default: that of the database."),
  asOwner: s.flag(
    "It runs as the database's `owner`, and returns no rows. That needs `kind: ddl`, and `allowAsOwner` there. Default: false.",
  ),
  loginView: s.flag("A write works on only the rows that row security shows, and is not refused. Default: false."),
});

export const namedQueries = s.list("Named queries for `sql`. Only a rule that names `sql` permits them.", entry, {
  check: (written) => [
    ...uniqueNames("query")(written),
    ...(written as readonly Json[]).flatMap((item, index) =>
      prefixProblemPaths([index], entryProblems(toNamedQuery(s.readSetting(entry, item)))),
    ),
  ],
});

export function toNamedQuery({ description, databases, ...read }: s.ValueOf<typeof entry>): NamedQuery {
  const runs = { ...read, sql: read.sql.replaceAll("\r\n", "\n"), parameters: toParameters(read.parameters) };
  return { ...runs, description, databases, version: entryVersion(runs) };
}

const problemIf = (isWrong: boolean, path: s.Problem["path"], message: string): readonly s.Problem[] =>
  isWrong ? [{ path, message }] : [];

function entryProblems({ sql, parameters, kind, maxRows, timeoutMs }: NamedQuery): readonly s.Problem[] {
  const names = parameters.map((parameter) => parameter.name);
  const used = [...new Set(listPlaceholders(sql).map((placeholder) => placeholder.name))];
  const unreadable = checkCommandText(numberPlaceholders(sql).text, "SQL");
  return [
    ...used.flatMap((one) => problemIf(!names.includes(one), ["sql"], formatUnknownPlaceholder(one, names))),
    ...names.flatMap((one) =>
      problemIf(!used.includes(one), ["parameters", one], `The SQL has no {${one}}. Use it, or remove it.`),
    ),
    ...(unreadable === null ? [] : [{ path: ["sql"], message: unreadable.message }]),
    ...listedValueProblems(parameters, () => null),
    ...problemIf(kind === "write" && maxRows === undefined, ["kind"], "A write needs “maxRows”."),
    ...problemIf(kind === "read" && maxRows === 0, ["maxRows"], "A read returns at least 1 row."),
    ...problemIf(timeoutMs === 0, ["timeout"], "It must be more than 0s."),
  ];
}

export function namedQueryProblems({ namedQueries: all, databases }: Config): readonly s.Problem[] {
  const names = databases.map((database) => database.name);
  return all.flatMap((query, index) =>
    prefixProblemPaths(
      ["namedQueries", index],
      [
        ...query.databases.flatMap((one) => checkKnownName(["databases"], "database", one, names)),
        ...databases.flatMap((one) => (query.databases.includes(one.name) ? limitProblems(query, one) : [])),
      ],
    ),
  );
}

function limitProblems({ kind, maxRows = 0, timeoutMs = 0, asOwner = false }: NamedQuery, database: DatabaseEntry) {
  const login = kind === "read" ? "read" : "write";
  const limit = database.limits[login];
  const start = `Database “${database.name}”`;
  // Only the parser knows whether DDL is long work, and it checks the limit again.
  const maxTimeoutMs = Math.max(limit.maxTimeoutMs, kind === "ddl" ? longLimits(database).maxTimeoutMs : 0);
  const longest = formatDuration(maxTimeoutMs);
  return [
    ...problemIf(database.logins[login] === undefined, ["databases"], `${start} has no login to ${login}.`),
    ...problemIf(asOwner && !database.allowAsOwner, ["asOwner"], `${start} does not have “allowAsOwner: true”.`),
    ...problemIf(maxRows > limit.maxRows, ["maxRows"], `${start} allows at most ${limit.maxRows} rows.`),
    ...problemIf(timeoutMs > maxTimeoutMs, ["timeout"], `${start} allows at most ${longest}.`),
  ];
}

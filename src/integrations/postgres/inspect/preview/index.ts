// Goes through a script with the catalog alone: what it would lose, rewrite, drop and lock, and whether it must fail.

import { type Refusal, refuse } from "../../../../core/refusal.ts";
import type { InspectionRequest } from "../../../../core/sql/inspection.ts";
import type { FoundPreview } from "../../../../core/sql/preview.ts";
import { formatFiltered, needsAllRows, refuseFiltered } from "../../../../core/sql/row-security.ts";
import type { SqlSession } from "../../../../core/sql/session.ts";
import type { SqlStatement } from "../../../../core/sql/statements.ts";
import { visible } from "../../../../core/text/visible.ts";
import type { Session } from "../../port.ts";
import { parse } from "../../statements/library.ts";
import { as, listNodes } from "../../statements/tree.ts";
import { select } from "../catalog.ts";
import type { CatalogFacts } from "../facts.ts";
import { previewDrop, previewDropPart } from "./drop.ts";
import { forgetAll } from "./follow.ts";
import type { Parsed } from "./missing.ts";
import { findFiltered } from "./rights.ts";
import { addLock, attempt, type Failure, type Script } from "./script.ts";
import { previewStatement } from "./statement.ts";
import { sizesQuery } from "./tables.ts";

/** It needs an open transaction with `search_path = pg_catalog`. Null for plain reads and writes. */
export async function previewScript(
  session: Session,
  request: InspectionRequest,
  { path, facts }: { readonly path: readonly string[]; readonly facts: CatalogFacts },
): Promise<FoundPreview | Refusal | null> {
  const { statements } = request;
  const isPlain = statements.every(({ canExplain, uncountable }) => canExplain && uncountable === null);
  // EXPLAIN finds all their mistakes.
  if (isPlain && facts.canPlan) return null;
  if (statements.length === 1 && statements.every(hasOwnPreview)) return null;
  const script = await startScript(session, path, request.session ?? {});
  const refusesFiltered = request.login === "write" && request.session !== undefined && needsAllRows(request.session);
  let hasCode = facts.hiddenCode.length > 0;
  for (const statement of statements) {
    const parsed = parseAgain(statement);
    const filtered = refusesFiltered ? await findFiltered(script, parsed) : null;
    if (filtered !== null) return refuseFiltered(formatFiltered(filtered, statement.line));
    const failure = await previewStatement(script, parsed);
    if (failure !== null) return refuseFailure(failure, statement);
    const runsQuery = statement.kind !== "ddl" || /^(CreateTableAs|Select)Stmt$/.test(parsed.root.type);
    if (facts.hasEventTrigger || (hasCode && runsQuery)) forgetAll(script);
    hasCode ||= statement.hasHiddenCode;
  }
  for (const { name, operation } of facts.tables)
    if (operation === "truncate") addLock(script, name, "ACCESS EXCLUSIVE");
  return isPlain || request.login === "read" ? null : summarize(script);
}

function refuseFailure({ why, hint, isAboutRights }: Failure, { line }: SqlStatement): Refusal {
  const message = `The statement at line ${line} would fail: ${visible(why)}.`;
  return refuse(isAboutRights ? "target-refuses" : "sql-invalid", message, visible(hint));
}

/** The keys of the objects that a statement would drop by name now. It leaves out those that the bot can't look up. */
export async function findNamedDrops(
  session: Session,
  statement: SqlStatement,
  path: readonly string[],
): Promise<readonly string[]> {
  const script = await startScript(session, path, {});
  const { type, node } = parseAgain(statement).root;
  if (type === "DropStmt") await previewDrop(script, node);
  if (type !== "AlterTableStmt") return script.found.namedDrops;

  for (const part of node.cmds ?? []) {
    const command = as("AlterTableCmd", part);
    if (command?.behavior === "DROP_CASCADE") await previewDropPart(script, node.relation, command);
  }
  return script.found.namedDrops;
}

/** Maintenance has, but only the catalog knows which table a plain REINDEX INDEX stops. */
const hasOwnPreview = ({ maintenance, command, locks }: SqlStatement): boolean =>
  maintenance !== undefined &&
  !(command === "REINDEX" && locks.some(({ relation, mode }) => relation !== null && mode === "ACCESS EXCLUSIVE"));

async function startScript(session: Session, path: readonly string[], { owner, asOwner }: SqlSession): Promise<Script> {
  return {
    session,
    path,
    owner,
    asOwner: asOwner === true,
    timeZone: (await session.query("SHOW timezone")).rows[0]?.[0] ?? "",
    tables: new Map(),
    words: new Set(),
    dropped: new Set(),
    types: new Map(),
    enumValues: [],
    unsure: new Set(),
    found: { typeChanges: [], namedDrops: [], cascade: [], lostData: [], work: [], locks: [], isCascadeUnsure: false },
  };
}

function parseAgain(statement: SqlStatement): Parsed {
  const parsed = parse(statement.text);
  const tree = "message" in parsed ? undefined : parsed[0]?.stmt;
  const visits = (tree && listNodes(tree)) ?? [];
  const [root] = visits;
  if (root === undefined) throw new Error("PostgreSQL's parser can't read a statement that it has read before");
  return { statement, root, visits };
}

async function summarize(script: Script): Promise<FoundPreview> {
  const { typeChanges, isCascadeUnsure, ...found } = script.found;
  const cascade = [...new Set(found.cascade)].toSorted();
  const work = keepWorst(found.work, ({ kind }) => ["rewrite", "may-rewrite", "scan", "may-scan"].indexOf(kind));
  const blocking = found.locks.filter(({ blocks }) => blocks !== "ddl");
  const locks = keepWorst(blocking, ({ blocks }) => ["everything", "writes", "rows"].indexOf(blocks));
  const tables = work.map(({ table }) => table);
  const readSizes = () => select<FoundPreview["sizes"][number]>(script.session, sizesQuery, tables);
  return {
    preview: {
      ...(typeChanges.length > 0 && { typeChanges }),
      ...(cascade.length > 0 && { cascade }),
      ...(isCascadeUnsure && { isCascadeUnsure }),
      ...(work.length > 0 && { work }),
    },
    lostData: [...new Set(found.lostData)].toSorted(),
    locks: locks.map(({ table, effect, blocks }) => ({ table, effect, stops: blocks !== "rows" })),
    sizes: (work.length > 0 ? await attempt(script, readSizes) : null) ?? [],
  };
}

/** One for each table, the worst first. The catalog's order is not stable, and a digest must be. */
function keepWorst<T extends { readonly table: string }>(all: readonly T[], rank: (one: T) => number): readonly T[] {
  const sorted = all.toSorted((a, b) => rank(a) - rank(b) || Number(a.table > b.table) - Number(a.table < b.table));
  return [...Map.groupBy(sorted, ({ table }) => table).values()].flatMap((group) => group.slice(0, 1));
}

// Collects the source of the blocks of a script, and of the routines that it may run, however deep.
// A routine is found by its name alone, so all routines of that name count.

import type { SqlFindings } from "../../../../core/sql/input.ts";
import type { SqlStatement } from "../../../../core/sql/statements.ts";
import type { Session } from "../../port.ts";
import { readBlockBody } from "../../statements/block-ddl.ts";
import { as, nameParts, ofType } from "../../statements/tree.ts";
import { readNodes } from "../../statements/value-flow.ts";
import { select } from "../catalog.ts";

interface Source {
  /** Such as “The DO block at line 3” or “The routine close_orders()”. */
  readonly subject: string;
  readonly body: string;
  /** Has its SET clauses. */
  readonly settings: string;
  /** Only for a routine. */
  readonly name?: string;
  /** It may run with the rights of the request: no SECURITY DEFINER stands between them. */
  readonly isInvoked: boolean;
}

type Routine = Pick<Source, "body" | "settings"> & { readonly name: string; readonly isDefiner: boolean };

/** A body in `BEGIN ATOMIC` is stored as a tree, and the catalog lists what it calls. */
const routinesQuery = `
SELECT proname AS name, prosecdef AS "isDefiner", concat('SET ' || array_to_string(proconfig, ' SET ')) AS settings,
  concat(prosrc, (SELECT string_agg(format(' %I()', called.proname), '') FROM pg_depend
    JOIN pg_proc called ON (refclassid, refobjid) = (called.tableoid, called.oid)
    WHERE (classid, objid) = (p.tableoid, p.oid))) AS body
FROM pg_proc p JOIN pg_language l ON l.oid = prolang
WHERE proname = ANY ($1::name[]) AND p.oid >= 16384 AND lanname NOT IN ('c', 'internal') ORDER BY p.oid`;

export interface Code {
  /** What the statements call themselves. */
  readonly called: readonly Source[];
  /** With the code of triggers, views, defaults and their like. */
  readonly all: readonly Source[];
}

/** The session needs `search_path = pg_catalog`. */
export async function readCode(
  session: Session,
  statements: readonly SqlStatement[],
  { hiddenFunctions }: SqlFindings,
): Promise<Code> {
  const running = statements.filter(runsQueries);
  const defined = statements.flatMap(readDefinition);
  const blocks = running.flatMap(readBlock);
  const names = [
    ...running.flatMap(({ command, text, functions }) =>
      command === "CALL" ? listCalls(text) : functions.map(({ name }) => name),
    ),
    ...blocks.flatMap(({ body }) => listCalls(body)),
  ];

  const called = [...blocks, ...(await followCalls(session, names, defined))];
  const behind = hiddenFunctions.filter(({ line, name }) => line !== `${name}()`);
  const others = behind.flatMap(({ name }) => listCalls(`${name}()`));
  return { called, all: [...called, ...(await followCalls(session, others, defined))] };
}

export const runsQueries = ({ command, canExplain }: SqlStatement): boolean =>
  canExplain || command === "DO" || command === "CALL";

async function followCalls(session: Session, names: readonly string[], defined: readonly Routine[]) {
  const sources: Source[] = [];
  const seen = new Set<string>();

  const follow = async (wanted: readonly string[], isInvoked: boolean): Promise<void> => {
    const unseen = wanted.filter((name) => !seen.has(`${isInvoked} ${name}`));
    if (unseen.length === 0) return;
    for (const name of unseen) seen.add(`${isInvoked} ${name}`);

    const stored = await select<Routine>(session, routinesQuery, unseen);
    for (const { isDefiner, ...routine } of [...defined.filter(({ name }) => unseen.includes(name)), ...stored]) {
      const source = { ...routine, subject: `The routine ${routine.name}()`, isInvoked: isInvoked && !isDefiner };
      sources.push(source);
      await follow(listCalls(routine.body), source.isInvoked);
    }
  };

  await follow(names, true);
  return sources;
}

/** Also those in strings, which the code may execute. */
function listCalls(text: string): readonly string[] {
  const calls = text.matchAll(/(?:"([^"]{1,63})"|(?<![\p{L}\p{N}_])([\p{L}\p{N}_]+))\s*\(/gu);
  return [...calls].map(([, quoted, bare = ""]) => quoted ?? bare.toLowerCase());
}

function readBlock({ command, text, line }: SqlStatement): readonly Source[] {
  const blocks = command === "DO" ? ofType(readNodes(text), "DoStmt") : [];
  const subject = `The DO block at line ${line}`;
  return blocks.map((block) => ({ subject, body: readBlockBody(block), settings: "", isInvoked: true }));
}

/** A migration often defines a helper, calls it, and drops it. */
function readDefinition({ command, text }: SqlStatement): readonly Routine[] {
  if (!/^CREATE (?:FUNCTION|PROCEDURE)/.test(command)) return [];

  return ofType(readNodes(text), "CreateFunctionStmt").map(({ node }) => {
    const options = (node.options ?? []).map((option) => as("DefElem", option));
    const option = (name: string) => options.find((one) => one?.defname === name)?.arg;
    return {
      name: nameParts(node.funcname).at(-1) ?? "",
      body: nameParts(as("List", option("as"))?.items)[0] ?? text,
      settings: text,
      isDefiner: as("Boolean", option("security"))?.boolval === true,
    };
  });
}

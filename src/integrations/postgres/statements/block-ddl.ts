// Finds DDL in the body of a DO block or a routine, also in the strings that it may execute. Finds its COMMIT too.
// The DDL only decides whether `--as-owner` is offered: for rules, every block is DDL and a write.

import type { SqlStatement } from "../../../core/sql/statements.ts";
import { scan, type Token } from "./library.ts";
import { as, type Visit } from "./tree.ts";

/** In PL/pgSQL, a statement can begin after these. */
const separators = [";", "BEGIN", "THEN", "ELSE", "LOOP"];

/** Each is followed by a name or a keyword. So a variable or column called `comment` is not taken for one. */
const ddlStart =
  /^(?:(?:CREATE|ALTER|DROP|GRANT|REVOKE|REINDEX|ANALY[SZ]E)(?: [\w"%(]|$)|COMMENT ON|REFRESH MATERIALIZED|REASSIGN OWNED|SECURITY LABEL|IMPORT FOREIGN)/;

const temporaryCreation = /^CREATE (?:OR REPLACE )?(?:GLOBAL |LOCAL )?TEMP(?:ORARY)? \w+ (?:IF NOT EXISTS )?(\S+)/;
const tableChange =
  /^(?:(?:DROP|ALTER) (?:TABLE|VIEW)(?: IF EXISTS)?|ANALY[SZ]E|CREATE (?:UNIQUE )?INDEX(?: \S+)*? ON) (?:PG_TEMP \. )?(\S+)/;
const roleChange = /^SET (?:LOCAL |SESSION )?ROLE\b|\bSET_CONFIG \( 'role'/i;

export function describeBlock(root: Visit): Pick<SqlStatement, "blockDdl"> {
  return root.type === "DoStmt" ? describeBody(readBlockBody(root)) : {};
}

export function readBlockBody({ node }: Visit<"DoStmt">): string {
  const body = node.args?.map((option) => as("DefElem", option)).find((option) => option?.defname === "as");
  return as("String", body?.arg)?.sval ?? "";
}

export function describeBody(body: string): Pick<SqlStatement, "blockDdl"> {
  const statements = listStatements(body);

  // Any login can create temporary tables, and change its own.
  const temporary = statements.flatMap((text) => temporaryCreation.exec(text)?.[1] ?? []);
  const isTemporary = (text: string): boolean =>
    temporaryCreation.test(text) || temporary.includes(tableChange.exec(text)?.[1] ?? "");

  const holdsDdl = statements.some((text) => ddlStart.test(text) && !isTemporary(text));
  return holdsDdl ? { blockDdl: { takesRole: takesRole(body) } } : {};
}

export const takesRole = (body: string): boolean => listStatements(body).some((text) => roleChange.test(text));

/** A column can be called `commit` too, but it is never a whole statement. */
export function endsTransaction(body: string): boolean {
  const words = scan(body).tokens.map(({ kind, word }) => (kind === "string" ? "''" : word));
  return /(?:;|\b(?:BEGIN|THEN|ELSE|LOOP)) (?:COMMIT|ROLLBACK)(?: AND(?: NO)? CHAIN)? ;/.test(words.join(" "));
}

/** Each as its words, with spaces between them. */
function listStatements(body: string): readonly string[] {
  const statements = splitStatements(body);
  const isDynamic = statements.flat().some(({ word }) => word === "EXECUTE");

  const strings = statements
    .filter(([first]) => isDynamic && mayBuildSql(first))
    .flat()
    .filter(({ kind }) => kind === "string");
  const built = strings.flatMap(({ text }) => splitStatements(unquote(text)));

  return [...statements, ...built].map((tokens) => tokens.map(({ word }) => word).join(" "));
}

/** The strings of these are messages and values. */
const mayBuildSql = (first: Token | undefined): boolean =>
  !["RAISE", "INSERT", "UPDATE", "DELETE", "MERGE"].includes(first?.word ?? "");

function splitStatements(text: string): readonly (readonly Token[])[] {
  const statements: Token[][] = [[]];
  for (const token of scan(text).tokens) {
    if (separators.includes(token.word)) statements.push([]);
    else statements.at(-1)?.push(token);
  }
  return statements;
}

function unquote(literal: string): string {
  const tag = /^\$[^$]*\$/.exec(literal)?.[0];
  if (tag !== undefined) return literal.slice(tag.length, -tag.length);

  return literal.slice(literal.indexOf("'") + 1, -1).replaceAll("''", "'");
}

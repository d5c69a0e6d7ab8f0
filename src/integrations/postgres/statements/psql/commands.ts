// Turns psql's commands that describe a database into queries of its catalog. These are then reads like any other.

import { getOwn } from "../../../../core/get-own.ts";
import { isRefusal, type Refusal, refuse } from "../../../../core/refusal.ts";
import type { SqlParser, SqlStatement } from "../../../../core/sql/statements.ts";
import { listRelations, listsInSchemas, otherLists } from "./lists.ts";
import { readPattern, type Wanted } from "./pattern.ts";
import { describeRelation } from "./relation.ts";

const maxCommands = 5;
const commandLine = /^\\([A-Za-z]{1,8})(\+?)(?:[ \t]+([^ \t;].{0,200}?))?[ \t;]*$/;

/** Null unless each line is such a command. */
export async function readDescribeCommands(
  text: string,
  readSql: SqlParser["readStatements"],
): Promise<readonly SqlStatement[] | Refusal | null> {
  const lines = text.split("\n").map((line) => line.trim());
  const commands = lines.flatMap((line, index) => (line === "" ? [] : [readCommand(line, index + 1)]));
  if (commands.length === 0 || !commands.every((command) => command !== null)) return null;
  if (commands.length > maxCommands)
    return refuse(
      "sql-refused",
      `A read takes at most ${maxCommands} commands of psql.`,
      "Use a pattern, as in \\d order*",
    );
  const statements: SqlStatement[] = [];
  for (const { queries, ...typed } of commands) {
    const found = await readSql(queries.join(";"));
    if (isRefusal(found)) return found;
    statements.push(...found.map((statement) => ({ ...statement, ...typed, canExplain: false })));
  }
  return statements;
}

function readCommand(text: string, line: number) {
  const [, letters = "", plus, argument] = commandLine.exec(text) ?? [];
  const pattern = argument === undefined ? null : readPattern(argument);
  if (argument !== undefined && pattern === null) return null;
  const queries = toQueries(letters.replace(/(?<=.)S/, ""), {
    pattern,
    withSystem: letters.includes("S"),
    isVerbose: plus === "+",
  });
  return queries === null ? null : { queries, line, psqlCommand: `\\${letters}${plus}` };
}

function toQueries(name: string, wanted: Wanted): readonly string[] | null {
  if (name === "d") return wanted.pattern === null ? [listRelations("tvmsE", wanted)] : describeRelation(wanted);
  if (/^d[tivmsE]+$/.test(name)) return [listRelations(name.slice(1), wanted)];
  const list = getOwn(listsInSchemas, name) ?? (wanted.pattern?.schema ? undefined : getOwn(otherLists, name));
  return list === undefined ? null : [list(wanted)];
}

// Finds a literal that is written to a column such as `password`, also where the text has them apart, as in INSERT.

import type { Node } from "libpg-query";
import { secretCertainty } from "../../../core/secrets/secret-names.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import { as, nameParts, type Visit } from "./tree.ts";

type Assignment = readonly [column: string | undefined, value: Node | undefined];

/** A pair is a secret if redaction would hide it in `column = 'literal'`, so that all spellings get one answer. */
export function writesSecret(visits: readonly Visit[]): boolean {
  return visits.flatMap(listAssignments).some(([column = "", value]) => {
    const literal = secretCertainty(column) === "never" ? undefined : findLiteral(value);
    if (literal === undefined) return false;
    const text = `SET ${column} = '${literal.replaceAll("'", "''")}'`;
    return redact(text) !== text;
  });
}

function listAssignments({ type, node }: Visit): readonly Assignment[] {
  switch (type) {
    case "InsertStmt":
      return [
        ...listRows(node.selectStmt).flatMap((row) => pair(node.cols, row)),
        ...listSet(node.onConflictClause?.targetList),
      ];
    case "MergeWhenClause":
      return node.values === undefined ? listSet(node.targetList) : pair(node.targetList, node.values);
    case "UpdateStmt":
      return listSet(node.targetList);
    default:
      return [];
  }
}

function listRows(source: Node | undefined): readonly (readonly (Node | undefined)[])[] {
  const { valuesLists, targetList = [], larg, rarg } = as("SelectStmt", source) ?? {};
  if (larg !== undefined && rarg !== undefined) return [larg, rarg].flatMap((SelectStmt) => listRows({ SelectStmt }));
  return (
    valuesLists?.map((row) => as("List", row)?.items ?? []) ?? [targetList.map((one) => as("ResTarget", one)?.val)]
  );
}

const pair = (columns: readonly Node[] | undefined, values: readonly (Node | undefined)[]): readonly Assignment[] =>
  (columns ?? []).map((column, index) => [as("ResTarget", column)?.name, values[index]]);

/** In `SET (a, b) = (1, 2)`, each column has the whole row and its own number. */
function listSet(targets: readonly Node[] = []): readonly Assignment[] {
  return targets.map((target) => {
    const { name, val } = as("ResTarget", target) ?? {};
    const { source, colno } = as("MultiAssignRef", val) ?? {};
    return [name, colno === undefined ? val : as("RowExpr", source)?.args?.[colno - 1]];
  });
}

/** Hashing a literal does not take it out of the text. */
function findLiteral(value: Node | undefined): string | undefined {
  const call = as("FuncCall", value);
  const isHash = /^(?:md5|sha\d+|digest|encode|decode)$/.test(nameParts(call?.funcname).at(-1) ?? "");
  const inner = isHash ? call?.args?.[0] : as("TypeCast", value)?.arg;
  return inner === undefined ? as("A_Const", value)?.sval?.sval : findLiteral(inner);
}

// Recognizes the statements that control a script's transaction or session. Other forms of them stay refused.

import type { Node, SelectStmt, TransactionStmt, VariableSetStmt } from "libpg-query";
import type { SqlSet } from "../../../core/sql/frame.ts";
import { as, nameParts } from "./tree.ts";

export type Control =
  | { readonly kind: "begin" | "set-transaction"; readonly options: readonly TransactionOption[] }
  | { readonly kind: "commit" | "rollback" | "set-constraints" }
  | ({ readonly kind: "set"; readonly isLocal: boolean } & Pick<SqlSet, "name" | "values">);

type TransactionOption = readonly [name: string, value: string | undefined];

export function readControl(node: Node | undefined): Control | null {
  if (node === undefined) return null;
  if ("TransactionStmt" in node) return readTransaction(node.TransactionStmt);
  if ("VariableSetStmt" in node) return readSet(node.VariableSetStmt);
  if ("SelectStmt" in node) return readSetConfig(node.SelectStmt);
  return "ConstraintsSetStmt" in node ? { kind: "set-constraints" } : null;
}

function readTransaction({ kind, chain, options = [] }: TransactionStmt): Control | null {
  if (chain) return null;
  if (kind === "TRANS_STMT_COMMIT") return { kind: "commit" };
  if (kind === "TRANS_STMT_ROLLBACK") return { kind: "rollback" };
  const isBegin = kind === "TRANS_STMT_BEGIN" || kind === "TRANS_STMT_START";
  return isBegin ? { kind: "begin", options: options.map(readOption) } : null;
}

function readOption(node: Node): TransactionOption {
  const { defname = "", arg } = as("DefElem", node) ?? {};
  return [defname, constantText(arg)];
}

function readSet({ kind, name, args = [], is_local: isLocal = false }: VariableSetStmt): Control | null {
  if (kind === "VAR_SET_MULTI")
    return name === "TRANSACTION" ? { kind: "set-transaction", options: args.map(readOption) } : null;
  const values = args.flatMap((arg) => constantText(arg) ?? []);
  if (name === undefined || kind === "VAR_SET_CURRENT" || values.length < args.length) return null;
  return { kind: "set", name: foldName(name), values, isLocal };
}

/** Every SELECT has these. */
const plainSelectFields = ["targetList", "limitOption", "op"];

/** Only `SELECT set_config('name', 'value', true)` with nothing else, which is a SET. */
function readSetConfig(select: SelectStmt): Control | null {
  const [target, ...others] = select.targetList ?? [];
  if (others.length > 0 || Object.keys(select).some((field) => !plainSelectFields.includes(field))) return null;
  const { funcname, args = [] } = as("FuncCall", as("ResTarget", target)?.val) ?? {};
  if (!/^(pg_catalog\.)?set_config$/.test(nameParts(funcname).join(".")) || args.length !== 3) return null;
  const [name, value, scope] = args.map((arg) => as("A_Const", arg));
  if (name?.sval?.sval === undefined || value?.sval === undefined || scope?.boolval === undefined) return null;
  const values = [value.sval.sval ?? ""];
  return { kind: "set", name: foldName(name.sval.sval), values, isLocal: scope.boolval.boolval === true };
}

/** The server ignores the case of ASCII letters only, and does so in quotes too. */
const foldName = (name: string): string => name.replace(/[A-Z]/g, (letter) => letter.toLowerCase());

/** The tree leaves out 0 and the empty text. */
function constantText(node: Node | undefined): string | undefined {
  const { sval, ival, fval } = as("A_Const", node) ?? {};
  if (ival !== undefined) return String(ival.ival ?? 0);
  return sval === undefined ? fval?.fval : (sval.sval ?? "");
}

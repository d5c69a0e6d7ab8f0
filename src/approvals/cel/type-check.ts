// Checks the names, fields, types and literals of a CEL expression when the policy is loaded.

import { getOwn } from "../../core/get-own.ts";
import type { Expr } from "./expression.ts";
import { callType } from "./functions.ts";
import { type ComparedLiteral, type TypeCheckContext, type TypeProblem, valueType } from "./type-context.ts";
import {
  anyType,
  areComparable,
  bool,
  type CelType,
  formatCelType,
  int,
  listOf,
  text,
  variableTypes,
} from "./types.ts";

export interface TypeCheckResult {
  readonly problems: readonly TypeProblem[];
  readonly asked: readonly ComparedLiteral[];
}

/** The CEL library checks no types. This rejects at load what would otherwise fail during a request. */
export function typeCheck(root: Expr): TypeCheckResult {
  const problems: TypeProblem[] = [];
  const asked: ComparedLiteral[] = [];
  const checking: TypeCheckContext = {
    scope: variableTypes,
    problem(message, actual, known) {
      problems.push({
        message,
        ...(actual === undefined ? {} : { actual }),
        ...(known === undefined ? {} : { known }),
      });
      return anyType;
    },
    ask: (word) => asked.push(word),
  };
  const type = inferType(root, checking);
  if (type.kind !== "bool" && type.kind !== "open")
    checking.problem(`it gives ${formatCelType(type)}, but true or false is needed`);
  return { problems, asked };
}

function inferType(expr: Expr, checking: TypeCheckContext): CelType {
  const { exprKind } = expr;
  switch (exprKind.case) {
    case "constExpr":
      return constantType(exprKind.value.constantKind.case, checking);
    case "identExpr":
      return nameType(exprKind.value.name, checking);
    case "selectExpr":
      return fieldType(exprKind.value, checking);
    case "callExpr":
      return callType(exprKind.value, checking, (part) => inferType(part, checking));
    case "listExpr":
      return listType(exprKind.value.elements, checking);
    case "comprehensionExpr":
      return loopType(exprKind.value, checking);
    default:
      return checking.problem("it builds a map or a message; compare fields with values instead");
  }
}

function constantType(kind: string | undefined, { problem }: TypeCheckContext): CelType {
  if (kind === "boolValue") return bool;
  if (kind === "int64Value") return int;
  if (kind === "stringValue") return text;
  return problem("it holds a value that is no text, no whole number and not true or false");
}

function nameType(name: string, { scope, problem }: TypeCheckContext): CelType {
  const type = getOwn(scope, name);
  const visibleNames = Object.keys(scope).filter((key) => !key.startsWith("@"));
  return type ?? problem(`it names “${name}”, which does not exist`, name, visibleNames);
}

type Select = Extract<Expr["exprKind"], { case: "selectExpr" }>["value"];

function fieldType({ operand, field, testOnly }: Select, checking: TypeCheckContext): CelType {
  const type = operand === undefined ? anyType : inferType(operand, checking);
  if (type.kind === "open") return testOnly ? bool : anyType;
  if (type.kind === "map") {
    const value = operand === undefined ? text : valueType(operand, field, checking);
    return testOnly ? bool : value;
  }
  if (type.kind !== "object") return checking.problem(`it asks ${formatCelType(type)} for its field “${field}”`);
  const found = type.fields[field];
  if (found === undefined)
    return checking.problem(`it asks for a field “${field}” that is not there`, field, Object.keys(type.fields));
  return testOnly ? bool : found;
}

function listType(elements: readonly Expr[], checking: TypeCheckContext): CelType {
  const [first, ...others] = elements.map((element) => inferType(element, checking));
  if (first === undefined) return listOf(anyType);
  const mismatch = others.find((other) => !areComparable(first, other));
  if (mismatch !== undefined)
    checking.problem(`its list holds both ${formatCelType(first)} and ${formatCelType(mismatch)}`);
  return listOf(first);
}

type Loop = Extract<Expr["exprKind"], { case: "comprehensionExpr" }>["value"];

/** The parser expands `exists`, `all`, `exists_one`, `filter` and `map` to such a loop. */
function loopType(
  { iterRange, iterVar, accuVar, accuInit, loopStep, result }: Loop,
  checking: TypeCheckContext,
): CelType {
  if (iterRange === undefined || accuInit === undefined || loopStep === undefined || result === undefined)
    return checking.problem("its loop is not whole");
  const range = inferType(iterRange, checking);
  if (range.kind !== "list" && range.kind !== "map" && range.kind !== "open")
    return checking.problem(`it goes through ${formatCelType(range)} as if it were a list`);
  const element = range.kind === "list" ? range.of : range.kind === "map" ? text : anyType;
  const loopContext = (accumulated: CelType) => ({
    ...checking,
    scope: { ...checking.scope, [iterVar]: element, [accuVar]: accumulated },
  });
  const stepType = inferType(loopStep, loopContext(inferType(accuInit, checking)));
  return inferType(result, loopContext(stepType));
}

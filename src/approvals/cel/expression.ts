// Parses a CEL expression within size limits and evaluates it to true, false or a failure. Wraps the CEL library.
// The type check and the time functions are our own: the library checks only names, and uses the time zone of the
// process.

import { type CelInput, celEnv, isCelError, parse, plan } from "@bufbuild/cel";
import { RE2JS } from "re2js";
import { lruCache } from "../../core/lru-cache.ts";
import { errorMessage } from "../../core/text/error-message.ts";

export type Expr = NonNullable<ReturnType<typeof parse>["expr"]>;
export type Values = Readonly<Record<string, CelInput>>;

export interface Expression {
  readonly root: Expr;
  readonly nodes: number;
  /** The number of pattern searches (`matches`). */
  readonly searches: number;
  /** The nesting depth of macros such as `exists`. */
  readonly loops: number;
  /** The names that it reads, including the variables of its own macros. */
  readonly names: ReadonlySet<string>;
  readonly evaluate: (values: Values) => Outcome;
}

export type Outcome = boolean | { readonly failed: string };
export type ReadExpression =
  { readonly kind: "expression"; readonly expression: Expression } | { readonly kind: "bad"; readonly message: string };

/** An expression too long to read at a glance should be several rules. The limits also bound parsing time. */
const maxExpressionLength = 500;
const maxNodes = 300;
const maxDepth = 40;
const maxLoops = 2;
/** Maximum nesting of parentheses, brackets and braces. The parser recurses once for each. */
const maxNesting = 32;

const cache = lruCache<string, ReadExpression>(1_000);

/** Cached, because a policy evaluates the same expressions for every decision. */
export function readExpression(text: string): ReadExpression {
  const cached = cache.get(text);
  if (cached !== undefined) return cached;
  const parsed = parseExpression(text);
  cache.set(text, parsed);
  return parsed;
}

function parseExpression(text: string): ReadExpression {
  if (text.length > maxExpressionLength)
    return parseFailure(`it has ${text.length} characters; write at most ${maxExpressionLength}, or several rules`);
  if (nestingDepth(text) > maxNesting) return parseFailure(`its parentheses are more than ${maxNesting} deep`);
  try {
    const root = parse(text).expr;
    if (root === undefined) return parseFailure("it is empty");
    const size = measure(root);
    if (size.nodes > maxNodes) return parseFailure(`it has more than ${maxNodes} parts; write several rules`);
    if (size.depth > maxDepth) return parseFailure(`it is more than ${maxDepth} levels deep; write several rules`);
    if (size.loops > maxLoops)
      return parseFailure(`more than ${maxLoops} of exists, all, filter and map are in one another`);
    const planned = plan(environment(), rewriteHasCalls(root));
    return {
      kind: "expression",
      expression: {
        root,
        ...size,
        evaluate: (values) => tryEvaluate(() => planned(values as Record<string, CelInput>)),
      },
    };
  } catch (error) {
    return parseFailure(describeError(error));
  }
}

/**
 * `has()` on an unknown field would be false and lift the restriction. So it is rewritten to `x.f == x.f`, which fails
 * without the field. Only on maps, whose keys others choose, does `has()` test for the key.
 */
function rewriteHasCalls(expr: Expr): Expr {
  const { exprKind } = expr;
  if (exprKind.case === "selectExpr" && exprKind.value.testOnly && !isMap(exprKind.value.operand)) {
    const field: Expr = { ...expr, exprKind: { ...exprKind, value: { ...exprKind.value, testOnly: false } } };
    const equality = parse("a == a").expr;
    if (equality?.exprKind.case !== "callExpr") throw new Error("an equality is a call");
    return {
      ...equality,
      exprKind: { ...equality.exprKind, value: { ...equality.exprKind.value, args: [field, field] } },
    };
  }
  // Unlike `has()`, `in` fails if `args` itself is unknown.
  if (
    exprKind.case === "selectExpr" &&
    exprKind.value.testOnly &&
    exprKind.value.operand?.exprKind.case === "identExpr"
  )
    return parse(`${JSON.stringify(exprKind.value.field)} in args`).expr ?? expr;
  return mapSubexpressions(expr, rewriteHasCalls);
}

/** Whether the operand is a map: `args`, or the labels of a place. */
function isMap(operand: Expr | undefined): boolean {
  if (operand?.exprKind.case === "identExpr") return operand.exprKind.value.name === "args";
  return operand?.exprKind.case === "selectExpr" && operand.exprKind.value.field === "labels";
}

/** Evaluates an expression that reads no variables. */
export function evaluateConstant(expr: Expr): Outcome {
  return tryEvaluate(() => plan(environment(), expr)({}));
}

export function referencedNames(expr: Expr): ReadonlySet<string> {
  return measure(expr).names;
}

function parseFailure(message: string): ReadExpression {
  return { kind: "bad", message };
}

let sharedEnvironment: ReturnType<typeof celEnv> | undefined;

/** Created on first use, so that a policy without expressions does not load the library. */
function environment(): ReturnType<typeof celEnv> {
  sharedEnvironment ??= celEnv({ re2 });
  return sharedEnvironment;
}

/** Replaces the library's engine with RE2, which runs in linear time and is used for all other patterns here. */
const re2 = {
  compile(pattern: string) {
    const compiled = RE2JS.compile(pattern);
    return { test: (text: string) => compiled.matcher(text).find() };
  },
};

function tryEvaluate(evaluate: () => unknown): Outcome {
  try {
    const value = evaluate();
    if (typeof value === "boolean") return value;
    return { failed: isCelError(value) ? describeError(value) : "it gives neither true nor false" };
  } catch (error) {
    return { failed: describeError(error) };
  }
}

function describeError(error: unknown): string {
  const message = errorMessage(error);
  return (message.split("\n")[0] ?? "").replace(/^<input>:\d+:/, "column ").slice(0, 200);
}

function nestingDepth(text: string): number {
  let [depth, max] = [0, 0];
  for (const char of text) {
    if ("([{".includes(char)) max = Math.max(max, ++depth);
    else if (")]}".includes(char)) depth -= 1;
  }
  return max;
}

interface Size {
  readonly nodes: number;
  readonly searches: number;
  readonly depth: number;
  readonly loops: number;
  readonly names: ReadonlySet<string>;
}

function measure(expr: Expr): Size {
  const parts = subexpressionsOf(expr).map(measure);
  const name = expr.exprKind.case === "identExpr" ? [expr.exprKind.value.name] : [];
  const isSearch = expr.exprKind.case === "callExpr" && expr.exprKind.value.function === "matches";
  const isLoop = expr.exprKind.case === "comprehensionExpr";
  return {
    nodes: parts.reduce((sum, part) => sum + part.nodes, 1),
    searches: parts.reduce((sum, part) => sum + part.searches, isSearch ? 1 : 0),
    depth: Math.max(0, ...parts.map((part) => part.depth)) + 1,
    loops: Math.max(0, ...parts.map((part) => part.loops)) + (isLoop ? 1 : 0),
    names: new Set([...name, ...parts.flatMap((part) => [...part.names])]),
  };
}

/** The direct subexpressions. */
export function subexpressionsOf({ exprKind }: Expr): readonly Expr[] {
  switch (exprKind.case) {
    case "selectExpr":
      return defined(exprKind.value.operand);
    case "callExpr":
      return defined(exprKind.value.target, ...exprKind.value.args);
    case "listExpr":
      return exprKind.value.elements;
    case "structExpr":
      return exprKind.value.entries.flatMap((entry) =>
        defined(entry.keyKind.case === "mapKey" ? entry.keyKind.value : undefined, entry.value),
      );
    case "comprehensionExpr": {
      const { iterRange, accuInit, loopCondition, loopStep, result } = exprKind.value;
      return defined(iterRange, accuInit, loopCondition, loopStep, result);
    }
    default:
      return [];
  }
}

function defined(...parts: readonly (Expr | undefined)[]): readonly Expr[] {
  return parts.filter((part) => part !== undefined);
}

/** Returns the expression with each subexpression mapped. */
function mapSubexpressions(expr: Expr, mapPart: (part: Expr) => Expr): Expr {
  const { exprKind } = expr;
  const mapOptional = (part: Expr | undefined): { readonly of?: Expr } =>
    part === undefined ? {} : { of: mapPart(part) };
  switch (exprKind.case) {
    case "selectExpr": {
      const { of } = mapOptional(exprKind.value.operand);
      return of === undefined
        ? expr
        : { ...expr, exprKind: { ...exprKind, value: { ...exprKind.value, operand: of } } };
    }
    case "callExpr": {
      const { value } = exprKind;
      const { of: target } = mapOptional(value.target);
      const args = value.args.map(mapPart);
      return {
        ...expr,
        exprKind: { ...exprKind, value: { ...value, args, ...(target === undefined ? {} : { target }) } },
      };
    }
    case "listExpr":
      return {
        ...expr,
        exprKind: { ...exprKind, value: { ...exprKind.value, elements: exprKind.value.elements.map(mapPart) } },
      };
    case "comprehensionExpr": {
      const { value } = exprKind;
      const parts = ["iterRange", "accuInit", "loopCondition", "loopStep", "result"] as const;
      const changed = Object.fromEntries(
        parts.flatMap((name) => (value[name] === undefined ? [] : [[name, mapPart(value[name])]])),
      );
      return { ...expr, exprKind: { ...exprKind, value: { ...value, ...changed } } };
    }
    default:
      return expr;
  }
}

/** The string literals of an expression that is a string or a list of strings. */
export function constantTexts({ exprKind }: Expr): readonly string[] {
  if (exprKind.case === "listExpr") return exprKind.value.elements.flatMap(constantTexts);
  if (exprKind.case !== "constExpr" || exprKind.value.constantKind.case !== "stringValue") return [];
  return [exprKind.value.constantKind.value];
}

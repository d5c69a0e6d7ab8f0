// Type signatures of the CEL operators and functions that conditions may use, a subset of the standard.
import type { Expr } from "./expression.ts";
import { constantTexts } from "./expression.ts";
import { checkPattern, type TypeCheckContext, valueType } from "./type-context.ts";
import { anyType, areComparable, bool, type CelType, formatCelType, int, listOf, text } from "./types.ts";

type Call = Extract<Expr["exprKind"], { case: "callExpr" }>["value"];
type Kind = CelType["kind"];

interface CallArgs {
  readonly types: readonly CelType[];
  readonly exprs: readonly Expr[];
  readonly checking: TypeCheckContext;
}

/** Functions with fixed argument kinds. Each list is one overload; a method's target is its first argument. */
const fixedSignatures: Readonly<
  Record<string, { readonly takes: readonly (readonly Kind[])[]; readonly gives: CelType }>
> = Object.assign(Object.create(null) as Record<string, never>, {
  "_&&_": { takes: [["bool", "bool"]], gives: bool },
  "_||_": { takes: [["bool", "bool"]], gives: bool },
  "!_": { takes: [["bool"]], gives: bool },
  "@not_strictly_false": { takes: [["bool"]], gives: bool },
  ...Object.fromEntries(
    ["_<_", "_<=_", "_>_", "_>=_"].map((name) => [
      name,
      {
        takes: [
          ["int", "int"],
          ["text", "text"],
        ],
        gives: bool,
      },
    ]),
  ),
  ...Object.fromEntries(["_-_", "_*_", "_/_", "_%_"].map((name) => [name, { takes: [["int", "int"]], gives: int }])),
  "-_": { takes: [["int"]], gives: int },
  size: { takes: [["text"], ["list"], ["map"]], gives: int },
  startsWith: { takes: [["text", "text"]], gives: bool },
  endsWith: { takes: [["text", "text"]], gives: bool },
  contains: { takes: [["text", "text"]], gives: bool },
  matches: { takes: [["text", "text"]], gives: bool },
  int: { takes: [["text"], ["int"]], gives: int },
  string: { takes: [["int"], ["text"], ["bool"]], gives: text },
});

const genericOperators: Readonly<Record<string, (args: CallArgs) => CelType>> = Object.assign(
  Object.create(null) as Record<string, never>,
  {
    "_==_": comparisonType,
    "_!=_": comparisonType,
    "@in": containsType,
    "_[_]": indexType,
    "_+_": additionType,
    "_?_:_": conditionalType,
  },
);

/** Function names to show to people, without the parser's operator symbols. */
const names = [...Object.keys(fixedSignatures), ...Object.keys(genericOperators)].filter((name) =>
  /^[a-zA-Z]+$/.test(name),
);

export function callType(
  { function: name, target, args }: Call,
  checking: TypeCheckContext,
  typeOf: (expr: Expr) => CelType,
): CelType {
  const exprs = target === undefined ? args : [target, ...args];
  const types = exprs.map((expr) => typeOf(expr));
  const special = genericOperators[name];
  if (special !== undefined) return special({ types, exprs, checking });
  const signature = fixedSignatures[name];
  if (signature === undefined) return checking.problem(`it calls “${name}”, which does not exist`, name, names);
  if (name === "matches") checkPattern(exprs[1], checking);
  const hasOverload = signature.takes.some(
    (kinds) => kinds.length === types.length && kinds.every((kind, index) => isKind(types[index] ?? anyType, kind)),
  );
  if (hasOverload) return signature.gives;
  const argumentTypes = types.map(formatCelType).join(" and ");
  checking.problem(`${formatName(name)} cannot take ${argumentTypes || "nothing"}`);
  return signature.gives;
}

function isKind(type: CelType, kind: Kind): boolean {
  return type.kind === "open" || type.kind === kind;
}

/** Formats an operator for people: `_&&_` becomes `&&`. */
function formatName(name: string): string {
  return `“${name.replace(/^_|_$/g, "").replace("@", "")}”`;
}

function comparisonType({ types: [a = anyType, b = anyType], exprs, checking }: CallArgs): CelType {
  if (!areComparable(a, b))
    checking.problem(`it compares ${formatCelType(a)} with ${formatCelType(b)}, which are never equal`);
  recordLiterals(a, exprs[1], checking);
  recordLiterals(b, exprs[0], checking);
  return bool;
}

function containsType({ types: [item = anyType, list = anyType], exprs, checking }: CallArgs): CelType {
  if (list.kind === "list") {
    if (!areComparable(item, list.of))
      checking.problem(`it looks for ${formatCelType(item)} in a list that never holds one`);
    recordLiterals(item, exprs[1], checking);
    recordLiterals(list.of, exprs[0], checking);
  } else if (!isKind(list, "map") || !isKind(item, "text"))
    checking.problem(`“in” cannot look for ${formatCelType(item)} in ${formatCelType(list)}`);
  return bool;
}

function recordLiterals(type: CelType, constants: Expr | undefined, { ask }: TypeCheckContext): void {
  if (type.kind !== "text" || type.domain === undefined || constants === undefined) return;
  const { domain, isTyped = false } = type;
  for (const word of constantTexts(constants)) ask({ domain, word, isTyped });
}

function indexType({ types: [container = anyType, index = anyType], exprs: [map, key], checking }: CallArgs): CelType {
  if (container.kind === "open") return anyType;
  if (container.kind === "list" && isKind(index, "int")) return container.of;
  if (container.kind === "map" && isKind(index, "text")) {
    const [word] = key === undefined ? [] : constantTexts(key);
    return word === undefined || map === undefined ? text : valueType(map, word, checking);
  }
  return checking.problem(`“[]” cannot pick by ${formatCelType(index)} from ${formatCelType(container)}`);
}

function additionType({ types: [a = anyType, b = anyType], checking }: CallArgs): CelType {
  if (a.kind === "list" && b.kind === "list" && areComparable(a, b)) return listOf(a.of.kind === "open" ? b.of : a.of);
  if (isKind(a, "int") && isKind(b, "int")) return a.kind === "open" ? b : int;
  if (isKind(a, "text") && isKind(b, "text")) return text;
  if (a.kind === "open" || b.kind === "open") return anyType;
  return checking.problem(`“+” cannot take ${formatCelType(a)} and ${formatCelType(b)}`);
}

function conditionalType({ types: [test = anyType, a = anyType, b = anyType], checking }: CallArgs): CelType {
  if (!isKind(test, "bool")) checking.problem(`“?” asks ${formatCelType(test)}, but true or false is needed`);
  if (!areComparable(a, b)) checking.problem(`“?” gives either ${formatCelType(a)} or ${formatCelType(b)}`);
  return a.kind === "open" || (a.kind === "list" && a.of.kind === "open") ? b : a;
}

// Defines the context of a CEL type check, and the checks of constants that all its parts share.

import { compilePattern } from "../policy/reason.ts";
import type { Expr } from "./expression.ts";
import { constantTexts } from "./expression.ts";
import { argumentDomains, argumentType, type CelType, type Domain, text } from "./types.ts";

export interface TypeProblem {
  readonly message: string;
  readonly actual?: string;
  readonly known?: readonly string[];
}

/** A literal that an expression compares with a value from a known list. */
export interface ComparedLiteral {
  readonly domain: Domain;
  readonly word: string;
  readonly isTyped: boolean;
}

export interface TypeCheckContext {
  readonly scope: Readonly<Record<string, CelType>>;
  readonly problem: (message: string, actual?: string, known?: readonly string[]) => CelType;
  readonly ask: (literal: ComparedLiteral) => void;
}

/** The type of a map's value. Only `args` has known keys, and some of them have known values. */
export function valueType({ exprKind }: Expr, key: string, { ask }: TypeCheckContext): CelType {
  if (exprKind.case !== "identExpr" || exprKind.value.name !== "args") return text;
  ask({ domain: "argument", word: key, isTyped: true });
  const domain = argumentDomains[key];
  return domain === undefined ? text : argumentType(domain);
}

/** A pattern must be a literal, so that it is compiled at load and not during a request. */
export function checkPattern(pattern: Expr | undefined, { problem }: TypeCheckContext): void {
  const [text] = pattern?.exprKind.case === "constExpr" ? constantTexts(pattern) : [];
  if (text === undefined) problem("the pattern of matches must be written out as a text");
  else {
    const compiled = compilePattern(text);
    if (compiled.kind === "bad") problem(`“${text}” is not a pattern in RE2 syntax: ${compiled.message}`);
  }
}

// Finds the groups, schedules and subjects that a CEL expression tests, so that unknown is not read as false.
import { constantTexts, type Expr, readExpression, subexpressionsOf } from "./expression.ts";

/** The CEL variables for people: the requester, and the person who gains access. */
export const personVariables = ["who", "beneficiary"] as const;
export type PersonName = (typeof personVariables)[number];

/** Returns null if it may test any group: it iterates over the list, counts it, or cannot be parsed. */
export function testedGroups(text: string, whose: PersonName = "who"): readonly string[] | null {
  return parseTestedLiterals({ whose, field: "groups" }, text);
}

/** Like `testedGroups`, for on-call schedules. */
export function testedSchedules(text: string, whose: PersonName = "who"): readonly string[] | null {
  return parseTestedLiterals({ whose, field: "onCall" }, text);
}

/** Whether it uses the subject's value: anything but a comparison with the empty string. */
export function readsSubject(text: string, whose: PersonName = "who"): boolean {
  const parsed = readExpression(text);
  return parsed.kind === "bad" || usesSubject(whose, parsed.expression.root);
}

interface ListField {
  readonly whose: PersonName;
  readonly field: "groups" | "onCall";
}

function parseTestedLiterals(field: ListField, text: string): readonly string[] | null {
  const parsed = readExpression(text);
  return parsed.kind === "bad" ? null : testedLiterals(field, parsed.expression.root);
}

function testedLiterals(target: ListField, expr: Expr): readonly string[] | null {
  const { whose, field } = target;
  const { exprKind } = expr;
  if (exprKind.case === "callExpr" && exprKind.value.function === "@in") {
    const [item, list] = exprKind.value.args;
    if (item !== undefined && list !== undefined && isField(list, whose, field) && item.exprKind.case === "constExpr")
      return constantTexts(item);
  }
  // `who` used as a whole may reach any field. Only reading a field other than this list is harmless.
  if (isIdentifier(expr, whose)) return null;
  if (isField(expr, whose)) return isField(expr, whose, field) ? null : [];
  const parts = subexpressionsOf(expr).map((part) => testedLiterals(target, part));
  return parts.includes(null) ? null : parts.flatMap((part) => part ?? []);
}

function usesSubject(whose: PersonName, expr: Expr): boolean {
  const { exprKind } = expr;
  if (exprKind.case === "callExpr" && (exprKind.value.function === "_==_" || exprKind.value.function === "_!=_")) {
    const others = exprKind.value.args.filter((part) => !isField(part, whose, "subject"));
    const [other] = others;
    if (others.length === 1 && other !== undefined && constantTexts(other).join() === "" && isConstant(other))
      return false;
  }
  if (isIdentifier(expr, whose)) return true;
  if (isField(expr, whose)) return isField(expr, whose, "subject");
  return subexpressionsOf(expr).some((part) => usesSubject(whose, part));
}

function isConstant({ exprKind }: Expr): boolean {
  return exprKind.case === "constExpr";
}

function isIdentifier({ exprKind }: Expr, name: PersonName): boolean {
  return exprKind.case === "identExpr" && exprKind.value.name === name;
}

/** If `name` is omitted, any field of the person matches. */
function isField({ exprKind }: Expr, whose: PersonName, name?: string): boolean {
  if (exprKind.case !== "selectExpr") return false;
  const { operand, field } = exprKind.value;
  return operand !== undefined && isIdentifier(operand, whose) && (name === undefined || field === name);
}

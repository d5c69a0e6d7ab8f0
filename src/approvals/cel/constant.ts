// Detects CEL expressions that are always true or always false.
import { type Expr, evaluateConstant, referencedNames } from "./expression.ts";

/** Returns null if the result depends on the question, or is not easy to determine. */
export function constantResult(expr: Expr): boolean | null {
  if (referencedNames(expr).size === 0) {
    const value = evaluateConstant(expr);
    return typeof value === "boolean" ? value : null;
  }
  if (expr.exprKind.case !== "callExpr") return null;
  const { function: name, args } = expr.exprKind.value;
  if (name !== "_&&_" && name !== "_||_") return null;
  const parts = args.map(constantResult);
  const shortCircuitValue = name === "_||_";
  if (parts.includes(shortCircuitValue)) return shortCircuitValue;
  return parts.every((part) => part === !shortCircuitValue) ? !shortCircuitValue : null;
}

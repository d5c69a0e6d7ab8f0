// Finds the times at which a CEL expression that reads `now` may change its result.
import type { Condition } from "../../core/policy/match.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { localDates, type Span, toTimestamp } from "../freezes/local-time.ts";
import { nowValue } from "./environment.ts";
import { type Expr, type Expression, type Outcome, readExpression, subexpressionsOf } from "./expression.ts";

/** Maximum evaluations in one search. One takes about a tenth of a millisecond. */
const maxEvaluations = 4_000;

type Field = "date" | "weekday" | "hour" | "minute";

/** Returns false only if it is certainly false at that time. Only the time is known, so true means maybe. */
export function mayHold({ expression, zone }: Condition, at: number): boolean {
  const parsed = readExpression(expression);
  return parsed.kind === "bad" || parsed.expression.evaluate({ now: nowValue(at, zone) }) !== false;
}

/**
 * Evaluates each day without its hours first, and skips the hours if the result is the same all day. Hours and minutes
 * work the same way.
 */
export function conditionChangeTimes({ expression: text, zone }: Condition, span: Span): readonly number[] {
  const parsed = readExpression(text);
  if (parsed.kind === "bad") return [];
  const fields = usedNowFields(parsed.expression.root);
  if (fields.size === 0) return [];
  const search: Search = { expression: parsed.expression, zone, left: maxEvaluations };
  const isByHour = fields.has("hour") || fields.has("minute");
  return localDates(zone, span).flatMap((date) => {
    const midnight = toTimestamp(date, 0, zone);
    if (!isByHour || isDecidedWithout(search, midnight, ["hour", "minute"])) return [midnight];
    return Array.from({ length: 24 }, (_, hour) => hour * 60).flatMap((startMinute) => {
      const hour = toTimestamp(date, startMinute, zone);
      if (!fields.has("minute") || isDecidedWithout(search, hour, ["minute"])) return [hour];
      return Array.from({ length: 60 }, (_, minute) => hour + minute * minuteMs);
    });
  });
}

interface Search {
  readonly expression: Expression;
  readonly zone: string;
  left: number;
}

/** Whether the result is known without these fields. Returns true once the evaluation budget is spent. */
function isDecidedWithout(search: Search, at: number, omitted: readonly Field[]): boolean {
  if (search.left === 0) return true;
  search.left -= 1;
  const values = Object.entries(nowValue(at, search.zone)).filter(([name]) => !omitted.some((field) => field === name));
  const outcome: Outcome = search.expression.evaluate({ now: Object.fromEntries(values) });
  return typeof outcome === "boolean";
}

function usedNowFields(expr: Expr): ReadonlySet<string> {
  const { exprKind } = expr;
  const operand = exprKind.case === "selectExpr" ? exprKind.value.operand : undefined;
  if (exprKind.case === "selectExpr" && operand !== undefined && isNow(operand)) return new Set([exprKind.value.field]);
  // If `now` is used as a whole, any of its fields may be read.
  if (isNow(expr)) return new Set(["date", "hour", "minute"]);
  return new Set(subexpressionsOf(expr).flatMap((part) => [...usedNowFields(part)]));
}

function isNow({ exprKind }: Expr): boolean {
  return exprKind.case === "identExpr" && exprKind.value.name === "now";
}

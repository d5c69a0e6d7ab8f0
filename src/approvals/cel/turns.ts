// When an expression over `now` may change its answer, whatever else it is about.
import type { Condition } from "../../core/policy/match.ts";
import { datesOf, momentOf, type Span } from "../freezes/local-time.ts";
import { nowValue } from "./environment.ts";
import { type Expr, type Expression, type Outcome, partsOf, readExpression } from "./expression.ts";

/** Evaluations of one search; one takes about a tenth of a millisecond. */
const mostAsked = 4_000;

type Field = "date" | "weekday" | "hour" | "minute";

/** false where it surely does not hold at that moment; with no more known than the time, a yes is a maybe. */
export function mayHold({ expression, zone }: Condition, at: number): boolean {
  const read = readExpression(expression);
  return read.kind === "bad" || read.expression.evaluate({ now: nowValue(at, zone) }) !== false;
}

/**
 * Days are looked at first, without their hours: where the answer is the same all day, no hour of it is asked. The same of hours and
 * minutes.
 */
export function turnsOf({ expression: text, zone }: Condition, span: Span): readonly number[] {
  const read = readExpression(text);
  if (read.kind === "bad") return [];
  const fields = fieldsOfNow(read.expression.root);
  if (fields.size === 0) return [];
  const asking: Asking = { expression: read.expression, zone, left: mostAsked };
  const isByHour = fields.has("hour") || fields.has("minute");
  return datesOf(zone, span).flatMap((date) => {
    const midnight = momentOf(date, 0, zone);
    if (!isByHour || isSettled(asking, midnight, ["hour", "minute"])) return [midnight];
    return Array.from({ length: 24 }, (_, hour) => hour * 60).flatMap((from) => {
      const hour = momentOf(date, from, zone);
      if (!fields.has("minute") || isSettled(asking, hour, ["minute"])) return [hour];
      return Array.from({ length: 60 }, (_, minute) => hour + minute * 60_000);
    });
  });
}

interface Asking {
  readonly expression: Expression;
  readonly zone: string;
  left: number;
}

/** Whether the answer is known without these fields. Who asks too much is not answered. */
function isSettled(asking: Asking, at: number, without: readonly Field[]): boolean {
  if (asking.left === 0) return true;
  asking.left -= 1;
  const known = Object.entries(nowValue(at, asking.zone)).filter(([name]) => !without.some((one) => one === name));
  const outcome: Outcome = asking.expression.evaluate({ now: Object.fromEntries(known) });
  return typeof outcome === "boolean";
}

function fieldsOfNow(expr: Expr): ReadonlySet<string> {
  const { exprKind } = expr;
  const operand = exprKind.case === "selectExpr" ? exprKind.value.operand : undefined;
  if (exprKind.case === "selectExpr" && operand !== undefined && isNow(operand)) return new Set([exprKind.value.field]);
  // Handed on as a whole: any of them may be asked for.
  if (isNow(expr)) return new Set(["date", "hour", "minute"]);
  return new Set(partsOf(expr).flatMap((part) => [...fieldsOfNow(part)]));
}

function isNow({ exprKind }: Expr): boolean {
  return exprKind.case === "identExpr" && exprKind.value.name === "now";
}

// Lists what differs after a change too little to call it harm, and too much to say "No change". Pure.

import type { Traffic, TrafficPoint } from "../../core/ports/gauge.ts";
import { valueText } from "../../core/text/value-text.ts";
import type { Finding, SymptomText } from "./finding.ts";
import { hasHigherErrorRate, isSignificant, minRequests, shareText } from "./judge-errors.ts";
import { failed, levelBefore, type Measure, requestShare } from "./shares.ts";
import { meanPerStep, type Neighbours } from "./traffic-doubts.ts";

const neighbourText = "another workload in its namespace has begun to fail";
export const failingNeighbour: SymptomText = { message: neighbourText, brief: neighbourText };

export function listDifferences(
  { traffic, neighbours }: { readonly traffic: Traffic; readonly neighbours: Neighbours },
  present: readonly TrafficPoint[],
): readonly SymptomText[] {
  const isShared = neighbours?.some(({ before, after }) =>
    hasHigherErrorRate(requestShare([before], failed), requestShare([after], failed)),
  );
  const all = [moreRejected(traffic, present), fewerRequests(traffic, present), slower(traffic)];
  return [...all, isShared ? failingNeighbour : null].filter((text) => text !== null);
}

export function withDifferences(found: Finding, differences: readonly SymptomText[]): Finding {
  if (differences.length === 0 || (found.kind !== "same" && found.kind !== "better")) return found;
  const reword = (part: keyof SymptomText, text: string): string =>
    `Since the change, ${differences.map((one) => one[part]).join(", and ")}. ${text.replace(/^No change/, "Otherwise as before")}`;
  return { ...found, says: reword("message", found.says), brief: reword("brief", found.brief) };
}

const clientErrors: Measure = ({ rejected, throttled }) => rejected + throttled;

function moreRejected(traffic: Traffic, present: readonly TrafficPoint[]): SymptomText | null {
  const before = levelBefore(traffic.before, clientErrors);
  const after = requestShare(present, clientErrors);
  const minGap = Math.min(0.05, Math.max(0.01, before.errors / 2));
  if (after.errors - before.errors < minGap || !isSignificant(before, after)) return null;
  const message = `answers with 4xx rose from ${shareText(before)} to ${shareText(after)}`;
  return { message, brief: "more requests are answered with 4xx" };
}

function fewerRequests({ before }: Traffic, present: readonly TrafficPoint[]): SymptomText | null {
  const earlier = Math.min(meanPerStep(before).all, meanPerStep(before.slice(-present.length)).all);
  const lost = 1 - meanPerStep(present).all / earlier;
  if (earlier * present.length < 4 * minRequests || lost < 0.25) return null;
  return { message: `it gets ${Math.round(100 * lost)} % fewer requests`, brief: "it gets fewer requests" };
}

function slower({ latency }: Traffic): SymptomText | null {
  if (latency === null || latency.after < Math.max(latency.before + 0.05, 1.5 * latency.before)) return null;
  const [from, to] = [latency.before, latency.after].map((seconds) => valueText(seconds, "seconds"));
  return { message: `one of 20 requests takes over ${to} (${from} before)`, brief: "it answers more slowly" };
}

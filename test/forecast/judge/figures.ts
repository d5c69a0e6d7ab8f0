// Counts the verdicts of a run, and describes each change for people.
import { describeChange, type Result } from "./lane.ts";

export function countFigures(results: readonly Result[]) {
  const count = (test: (result: Result) => boolean): number => results.filter(test).length;
  return {
    changes: results.length,
    applications: new Set(results.map(({ application }) => application)).size,
    aimed: count(({ aim }) => aim === "aimed"),
    deletions: count(({ change }) => change.kind === "delete"),
    harmful: count(({ isHarmful }) => isHarmful),
    harmfulEdits: count(({ isHarmful, change }) => isHarmful && change.kind === "edit"),
    alarms: count(({ isAlarm }) => isAlarm),
    misses: count(({ isMiss }) => isMiss),
    falseAlarms: count(({ falseAlarms }) => falseAlarms.length > 0),
    unknown: count(({ isUnknown }) => isUnknown),
    coveredByUnknown: count(({ isMiss, unnamed }) => !isMiss && unnamed.length > 0),
  };
}

export function describeResult(result: Result): string {
  const { application, change, isHarmful, unnamed, falseAlarms, forecast } = result;
  const lines = [`${application} ${isHarmful ? "harmful" : "harmless"}: ${describeChange(change)}`];
  if (unnamed.length > 0) lines.push(`${result.isMiss ? "MISS" : "covered"}: ${unnamed.join(", ")}`);
  if (falseAlarms.length > 0) lines.push(`FALSE ALARM: ${falseAlarms.join(", ")}`);
  return [...lines, ...forecast.unknowns.map((says) => `UNKNOWN: ${says}`)].join("\n    ");
}

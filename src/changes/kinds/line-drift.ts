// Describes the drift of any change by the lines and the call of its view.

import { digestOf } from "../../core/json/digest.ts";
import type { PlannedChange } from "../../core/records/plan.ts";
import { changeView } from "../view.ts";

/** `known` are differences that the lines do not show. The call is compared only if nothing else differs. */
export function lineDrift(
  before: PlannedChange,
  after: PlannedChange,
  known: readonly string[] = [],
): readonly string[] {
  const [was, is] = [changeView(before), changeView(after)];
  const [then, now] = [was.lines(), is.lines()];
  const fields = new Set(now.map(changedField));
  const kept = then
    .filter((line) => !fields.has(changedField(line)))
    .map((line) => `would keep ${changedField(line)} as it is`);
  const different = [...known, ...now.filter((line) => !then.includes(line)), ...kept];

  const [call, newer] = [was.call(), is.call()];
  if (different.length > 0 || call === null || newer === null) return different;
  const isSame = digestOf(call.content) === digestOf(newer.content);
  return isSame ? [] : [`would be written by another call: ${newer.summary}`];
}

const changedField = (line: string): string => line.split(": ")[0] ?? line;

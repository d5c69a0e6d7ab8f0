// Reads from managed fields when an object was last changed and by whom, as evidence for a finding.
import { listAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { momentAt } from "../../kubernetes/health/times.ts";
import type { Evidence } from "./finding.ts";

/** A change up to this long before the problem may have caused it. */
const shortlyMs = 30 * minuteMs;

/** The last change by hand or by a tool, if it came shortly before `since`; nothing otherwise. */
export function recentChangeEvidence(object: KubeObject, since: number | null): readonly Evidence[] {
  const changes = listAt(object, "metadata", "managedFields")
    .filter((one) => textAt(one, "subresource") === "")
    .map((one) => ({ at: momentAt(one, "time") ?? 0, by: textAt(one, "manager") }));
  const last = changes.toSorted((a, b) => b.at - a.at || (a.by < b.by ? -1 : 1))[0];
  // An object's creator is its first manager. The two times are whole seconds, and may differ by one.
  if (last === undefined || last.at <= (momentAt(object, "metadata", "creationTimestamp") ?? 0) + 1_000) return [];
  const before = minutesBefore(last.at, since);
  return before === null ? [] : [{ message: `${last.by} changed it ${before}.`, weight: 10 }];
}

/** “4 minutes before”; null where it was later, or too long ago. */
export function minutesBefore(at: number, since: number | null): string | null {
  if (since === null || at > since || since - at > shortlyMs) return null;
  const minutes = Math.round((since - at) / minuteMs);
  return `${minutes === 0 ? "less than a minute" : minutes === 1 ? "a minute" : `${minutes} minutes`} before`;
}

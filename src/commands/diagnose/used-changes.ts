// Adds recent changes of the ConfigMaps and Secrets that failing pods use to a finding's evidence.
import { minutesBefore } from "./changed.ts";
import type { Facts, UsedChange } from "./facts.ts";
import type { Evidence, Finding } from "./finding.ts";
import { keyOf } from "./named.ts";

/** Returns the finding with those changes as evidence. Changes that no failing pod uses are ignored. */
export function withChanges<F extends Omit<Finding, "cause">>({ changes = [] }: Pick<Facts, "changes">, finding: F): F {
  const harmed = new Set(finding.harmed.map(keyOf));
  const own = keyOf(finding.object);
  const evidence = changes
    .filter(
      ({ pods, object, isDeletion }) =>
        pods.some((pod) => harmed.has(keyOf(pod))) && (isDeletion || keyOf(object) !== own),
    )
    .flatMap((change) => evidenceOf(change, finding.since))
    .slice(0, 2);
  const [first, ...others] = finding.evidence;
  return evidence.length === 0 || first === undefined
    ? finding
    : { ...finding, evidence: [first, ...evidence, ...others] };
}

function evidenceOf({ object, at, by, isDeletion }: UsedChange, since: number | null): readonly Evidence[] {
  const before = minutesBefore(at, since);
  if (before === null) return [];
  const what = `${object.kind} ${object.name}`;
  const done = isDeletion ? "deleted" : "changed";
  return [{ says: `${by === null ? `${what} was ${done}` : `${by} ${done} ${what}`} ${before}.`, weight: 10 }];
}

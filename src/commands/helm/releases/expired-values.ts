// Warns when `helm rollback` brings back a value that was set only for a time. Helm can only restore a revision whole.

import { listTimedValues } from "../../../changes/history/expired.ts";
import { formatField, hasTemporaryValue } from "../../../changes/history/timed-fields.ts";
import { fullName } from "../../../core/kube/kube.ts";
import type { PastChanges } from "../../../core/ports/past-changes.ts";
import { releaseIn } from "../../../core/records/helm.ts";
import type { Draft } from "../../../core/records/plan.ts";

export async function withExpiredValues(pastChanges: PastChanges, draft: Draft): Promise<Draft> {
  const lines = new Map<string, string>();
  for (const { object, operation, before, after } of releaseIn(draft.changes)?.objects ?? []) {
    if (operation !== "update") continue;
    const name = fullName(object);
    const values = listTimedValues({ name, live: before, past: await pastChanges.list(name), owed: [] });
    for (const { field, credit, owner } of values.toReversed()) {
      if (owner !== "helm" || !hasTemporaryValue(after, field)) continue;
      const what = `${formatField(field)} in ${object.kind.kind} ${object.name}`;
      lines.set(
        what,
        `This revision has the value of ${what} that was set only for a time${credit}. It would now stay.`,
      );
    }
  }
  if (lines.size === 0) return draft;
  return { ...draft, highlights: [...(draft.highlights ?? []), ...lines.values()], passesTimed: true };
}

// Warns when a rollback would bring back a value that was set only for a time, since nothing would return it again.

import { fullName } from "../../../core/kube/kube.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { type Edit, invertEdits } from "../../../core/records/edit.ts";
import type { Plan } from "../../../core/records/plan.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { applyEdits } from "../../../kubernetes/edits.ts";
import { readLive } from "../../../kubernetes/live/live.ts";
import { formatFields, hasTemporaryValue } from "../fields.ts";

export async function withTemporaryValueNote({ clusters, pastChanges }: Ports, plan: Plan): Promise<Plan> {
  const { edits } = plan;
  if (edits === undefined) return plan;
  const past = (await pastChanges.list(fullName(edits.object))).filter(
    ({ plan: { timed } }) => timed?.wayBack?.object.uid === edits.object.uid,
  );
  const live = past.length === 0 ? null : await readLive(clusters, edits.object);
  if (live === null || isRefusal(live)) return plan;
  const [before, after] = [applyEdits(live.object, invertEdits(edits.fields)), applyEdits(live.object, edits.fields)];
  const comesBack = (field: Edit): boolean => hasTemporaryValue(after, field) && !hasTemporaryValue(before, field);
  for (const { plan: earlier, credit } of past) {
    const fields = earlier.timed?.wayBack?.fields.filter(comesBack) ?? [];
    if (fields.length === 0) continue;
    const line = `This revision has the value of ${formatFields(fields)} that was set only for a time${credit}. It would now stay. To choose another revision, use --to.`;
    return { ...plan, highlights: [...(plan.highlights ?? []), line] };
  }
  return plan;
}

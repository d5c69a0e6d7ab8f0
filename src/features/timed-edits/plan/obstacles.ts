// Adds to a plan what is known to be in the way of a return: a freeze for its own, and its values for those of others.

import { findConflict } from "../../../changes/history/return-conflict.ts";
import { formatFields, overlaps } from "../../../changes/history/timed-fields.ts";
import type { Policy } from "../../../core/policy/policy.ts";
import type { Plan } from "../../../core/records/plan.ts";
import type { TimedEdit } from "../../../core/records/timed-edit.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { applyEdits } from "../../../kubernetes/edits.ts";
import { readLive } from "../../../kubernetes/live/live.ts";
import { findFreezeAhead } from "../freeze-ahead.ts";
import type { Planning } from "./ahead.ts";

/** None of it is in the digest. `others` are the timed edits of the same object. */
export async function withObstacles(
  planning: Planning,
  plan: Plan,
  others: readonly TimedEdit[],
): Promise<Plan | Refusal> {
  const lines = await listConflicts(planning, plan, others);
  if (isRefusal(lines)) return lines;
  return withFreeze(
    planning,
    lines.length === 0 ? plan : { ...plan, highlights: [...(plan.highlights ?? []), ...lines] },
  );
}

async function listConflicts(
  { ports }: Planning,
  { edits, timed }: Plan,
  others: readonly TimedEdit[],
): Promise<readonly string[] | Refusal> {
  if (edits === undefined || others.length === 0) return [];
  const live = await readLive(ports.clusters, edits.object);
  if (isRefusal(live)) return live;
  const next = applyEdits(live.object, edits.fields);
  return others.flatMap((other) => {
    const fields = other.fields.filter((field) => !edits.fields.some(({ path }) => overlaps(path, field.path)));
    const conflict = findConflict({ fields }, next, timed?.wayBack === undefined ? [] : [timed.wayBack]);
    return conflict === null
      ? []
      : `An earlier request has set ${formatFields(fields)} for a time. ${conflict.why.replace(/^The/, "That request's")}`;
  });
}

async function withFreeze({ deps, input }: Planning, plan: Plan): Promise<Plan | Refusal> {
  const { timed } = plan;
  if (timed?.wayBack === undefined) return plan;
  const { invocation, lengthMs } = timed.wayBack;
  const earliest = deps.clock.now() + lengthMs;
  const latest = earliest + longestWaitMs(deps.policy());
  const freeze = await findFreezeAhead(deps, {
    person: input.commandContext.person,
    plan,
    invocation,
    earliest,
    latest,
  });
  if (isRefusal(freeze)) return freeze;
  return freeze === undefined ? plan : { ...plan, timed: { ...timed, wayBack: { ...timed.wayBack, freeze } } };
}

/** The time starts with the write, and the request may wait this long for that. */
function longestWaitMs({ rules }: Policy): number {
  const requirements = rules.flatMap(({ effect }) => ("requirement" in effect ? [effect.requirement] : []));
  return Math.max(0, ...requirements.map(({ expiresInMs, startWithinMs }) => expiresInMs + startWithinMs));
}

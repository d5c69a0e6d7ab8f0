// Keeps the records of timed edits in step with their requests, in the transaction of each step.

import { formatFields, overlaps } from "../../changes/history/timed-fields.ts";
import { timeStartedAt } from "../../changes/render/timed-edit.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { Tx } from "../../core/ports/store.ts";
import { findCommit } from "../../core/records/git.ts";
import { releaseIn } from "../../core/records/helm.ts";
import { changedObjects } from "../../core/records/plan.ts";
import { activeBreakGlassUse, isOver, type Request } from "../../core/records/request.ts";
import type { PlannedReturn, TakenFields, TimedEdit } from "../../core/records/timed-edit.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { dropFields, wake } from "./record.ts";

export async function syncTimedEdits(deps: Deps, tx: Tx, request: Request): Promise<void> {
  const { timed, takes, returns } = request.plan;
  if (returns !== undefined && isOver(request)) await wake(deps, tx, returns.request);
  if (takes === undefined || request.execution === null) return;
  if (timed?.wayBack !== undefined && request.timedEnd === undefined)
    await keepRecord(deps, tx, request, timed.wayBack);
  if (findWrite(request) === "made") await takeFields(deps, tx, request, takes);
}

/** How far the write of the edited object has come. `proposed`: it can still be merged, also if its request has ended. */
export function findWrite({ plan, execution }: Request): "none" | "proposed" | "unsure" | "made" {
  const commit = findCommit(plan.changes);
  if (commit !== undefined) {
    const { landed, sentAt, queue, parent, cleanUp } = execution?.commit ?? {};
    if (landed !== undefined) return "made";
    if (commit.delivery === "pullRequest" && parent !== undefined && cleanUp !== "done") return "proposed";
    return typeof sentAt === "number" || queue !== undefined ? "unsure" : "none";
  }
  const name = plan.takes && fullName(plan.takes.object);
  const own = plan.changes.findIndex((change) => changedObjects([change]).some((object) => fullName(object) === name));
  const state = execution?.steps.findLast(({ index }) => index === Math.max(own, 0))?.state ?? "not-started";
  if (state === "written" || state === "changed" || state === "found-done") return "made";
  // A failed upgrade may have changed some objects.
  const isRefused = state === "refused" && releaseIn(plan.changes) === undefined;
  return state === "not-started" || isRefused ? "none" : "unsure";
}

/** The first call is in the transaction of the claim, so no change is sent without its record and its job. */
async function keepRecord(deps: Deps, tx: Tx, request: Request, wayBack: PlannedReturn): Promise<void> {
  const { id, plan, requester, execution } = request;
  const stored = await tx.timedEdits.get(id);
  if (execution === null || (stored === null && request.state !== "executing")) return;
  const { risks: _risks, keep: _keep, ...planned } = wayBack;
  const met = activeBreakGlassUse(request) === null ? request.requirement : null;
  const edit = stored ?? {
    ...planned,
    id,
    what: plan.title,
    userId: requester.userId,
    approval: { policy: deps.policy().digest, met },
    claimedAt: execution.startedAt,
    endsAt: null,
  };
  const write = findWrite(request);
  const begins = edit.endsAt === null && (write === "made" || (write === "unsure" && isOver(request)));
  const endsAt = (timeStartedAt(request) ?? deps.clock.now()) + edit.lengthMs;
  if (begins) await tx.timedEdits.put({ ...edit, endsAt, isUnsure: write === "unsure" });
  else if (stored === null) await tx.timedEdits.put(edit);
  if (begins || stored === null || isOver(request)) await wake(deps, tx, id);
}

/** Earlier edits give a field up only once it is written, so a change that fails or is denied takes nothing. */
async function takeFields(deps: Deps, tx: Tx, by: Request, takes: TakenFields): Promise<void> {
  const { id, execution } = by;
  for (const edit of await tx.timedEdits.all()) {
    const isEarlier = edit.id !== id && edit.claimedAt <= (execution?.startedAt ?? 0);
    // A patch in the cluster leaves the temporary value in Git or in the release.
    const reachesOwner = edit.owner === "cluster" || edit.owner === takes.owner;
    if (!isEarlier || !reachesOwner || fullName(edit.object) !== fullName(takes.object)) continue;
    const fields = edit.fields.filter((field) => takes.paths.some((path) => overlaps(path, field.path)));
    if (fields.length > 0) await dropReplaced(deps, tx, edit, { by, fields });
  }
}

/** An approved change calls nobody. Only the card says so. */
export async function dropReplaced(
  deps: Deps,
  tx: Tx,
  edit: TimedEdit,
  { by, fields }: { readonly by: Request } & Pick<TimedEdit, "fields">,
): Promise<void> {
  const name = (await tx.incidents.privateIncidentsFor([by.id])).size > 0 ? "A later request" : by.id;
  const isLasting = by.plan.timed?.wayBack === undefined;
  const deed =
    by.plan.takes === undefined || by.plan.restored !== undefined
      ? `changed ${formatFields(fields)}`
      : `set ${formatFields(fields)} for good`;
  const message = isLasting
    ? `${name} has ${deed}, so the bot does not return that.`
    : `${name} has taken over the return of ${formatFields(fields)}.`;
  await dropFields(deps, tx, edit, { fields, message });
}

// Lets people confirm, take over or stop a runbook run, and end a schedule.
// Ending a schedule needs no approval, because it must work during a halt that the schedule caused.

import { mayDeny } from "../../approvals/quorum/counting-votes.ts";
import { stepTitle } from "../../changes/runbook.ts";
import type { RequestId } from "../../core/ids.ts";
import type { Person } from "../../core/person.ts";
import { isHuman, toPersonRef } from "../../core/person.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { Run, Schedule } from "../../core/records/run.ts";
import { isActive, needsTakeover } from "../../core/records/run.ts";
import type { Refusal } from "../../core/refusal.ts";
import { isRefusal, refuse } from "../../core/refusal.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { noSuchRun, noSuchSchedule } from "./model/args.ts";
import { auditRunEvent, runJob, storeRun } from "./store-run.ts";
import { endSchedule } from "./store-schedule.ts";

interface ControlInput {
  readonly id: string;
  readonly by: Person;
}

export async function confirmRun(
  deps: Deps,
  tx: Tx,
  { step, ...input }: ControlInput & { readonly step: number | null },
): Promise<Run | Refusal> {
  const waiting = await tx.runs.get(input.id);
  if (waiting !== null && needsTakeover(waiting) && (step === null || step === waiting.turn.position + 1))
    return takeOver(deps, tx, waiting, input.by);
  const run = await activeRun(tx, input);
  if (isRefusal(run)) return run;
  const { turn } = run;
  const isWaiting = turn.confirmedBy === null && deps.clock.now() < (turn.deadline?.at ?? 0);
  if (!isWaiting || (step !== null && step !== turn.position + 1))
    return refuse(
      "already-so",
      `Run ${run.id} waits for no confirmation${step === null ? "" : ` of step ${step}`}.`,
      runDetailsHint(run),
    );
  await auditRunEvent(deps, tx, run, {
    code: "run.confirmed",
    actor: input.by,
    details: { step: stepTitle(turn), says: turn.says },
  });
  return wakeRun(deps, tx, { ...run, turn: { ...turn, confirmedBy: input.by.name } });
}

/** Anybody may take over, because the policy decides each further step for them, and approvers vote on it. */
async function takeOver(deps: Deps, tx: Tx, run: Run, actor: Person): Promise<Run> {
  const now = deps.clock.now();
  const message = `${actor.name} takes over the cleanup from ${run.requester.name}.`;
  await auditRunEvent(deps, tx, run, {
    code: "run.confirmed",
    actor,
    details: { step: stepTitle(run.turn), says: message },
  });
  return wakeRun(deps, tx, {
    ...run,
    takeover: { until: run.takeover?.until ?? now, by: toPersonRef(actor) },
    turn: { ...run.turn, says: message, since: now, tries: 0, deadline: undefined, needsTakeover: undefined },
  });
}

export async function stopRun(deps: Deps, tx: Tx, input: ControlInput): Promise<Run | Refusal> {
  const run = await activeRun(tx, input);
  if (isRefusal(run)) return run;
  if (needsTakeover(run)) {
    await auditRunEvent(deps, tx, run, { code: "run.stopped", actor: input.by });
    return wakeRun(deps, tx, { ...run, takeover: { until: deps.clock.now(), by: run.takeover?.by ?? null } });
  }
  if (run.trouble !== null || run.turn.role !== "step")
    return refuse("already-so", `Run ${run.id} is already cleaning up.`, runDetailsHint(run));
  await auditRunEvent(deps, tx, run, { code: "run.stopped", actor: input.by });
  return wakeRun(deps, tx, {
    ...run,
    trouble: { end: "stopped", says: `${input.by.name} stopped it.`, undoes: true },
  });
}

export async function unschedule(
  deps: Deps,
  tx: Tx,
  { id, by }: ControlInput & { readonly id: RequestId },
): Promise<Schedule | Refusal> {
  const schedule = await tx.schedules.get(id);
  if (schedule === null || schedule.nextAt === null) return noSuchSchedule(id);
  const refusal = await checkRequesterOrApprover(tx, { ...schedule, request: id }, by);
  if (refusal === null) await endSchedule(deps, tx, schedule, { message: `${by.name} ended it.`, by });
  return refusal ?? schedule;
}

async function activeRun(tx: Tx, { id, by }: ControlInput): Promise<Run | Refusal> {
  const run = await tx.runs.get(id);
  if (run === null) return noSuchRun(id);
  if (!isActive(run)) return refuse("request-over", `Run ${id} has already ended.`, runDetailsHint(run));
  return (await checkRequesterOrApprover(tx, run, by)) ?? run;
}

/** As for a waiting request, this allows the requester and anybody who could have denied it. */
export async function checkRequesterOrApprover(
  tx: Tx,
  { id, request, requester }: Pick<Run, "id" | "request" | "requester">,
  actor: Person,
): Promise<Refusal | null> {
  if (isHuman(actor, requester.human)) return null;
  const requirement = (await tx.requests.get(request))?.requirement ?? null;
  if (requirement !== null && mayDeny(requirement, actor.groups)) return null;
  return refuse(
    "not-yours",
    `Only ${requester.name} (who requested it) or its approvers can do that to ${id}.`,
    "To stop all changes: `/ops halt because REASON`",
  );
}

async function wakeRun(deps: Deps, tx: Tx, run: Run): Promise<Run> {
  await storeRun(deps, tx, run);
  await tx.jobs.put(runJob(run, deps.clock.now()));
  return run;
}

const runDetailsHint = ({ id }: Run): string => `See how it stands: \`/ops runs ${id}\``;

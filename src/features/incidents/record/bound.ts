// What is bound to an incident: grants and silences that end with it, and requests that it relaxes.

import { asksAboutIncidents } from "../../../approvals/policy/match-incident.ts";
import { noRequest } from "../../../core/ids.ts";
import type { Incident } from "../../../core/records/incident.ts";
import { isOngoing } from "../../../core/records/incident.ts";
import type { Plan } from "../../../core/records/plan.ts";
import type { IncidentReads } from "../../../core/ports/incidents.ts";
import type { Tx } from "../../../core/ports/store.ts";
import type { Job } from "../../../core/ports/stored-jobs.ts";
import type { Refusal } from "../../../core/refusal.ts";
import { refuse } from "../../../core/refusal.ts";
import type { Request } from "../../../core/records/request.ts";
import { isOver } from "../../../core/records/request.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { ongoingIncidents } from "./find.ts";

export type BoundTask = "end-bound" | "decide-again";

type Reading = { readonly incidents: IncidentReads };

/** The incident itself, or the one that it was merged into. */
export async function survivorOf(store: Reading, id: string): Promise<Incident | null> {
  const incident = await store.incidents.get(id);
  return incident === null || incident.mergedInto === null ? incident : survivorOf(store, incident.mergedInto);
}

/** The incident with which the plan's grant or silence will end. A request made after the resolution keeps its own time. */
export async function endsWithOf(deps: Deps, plan: Plan, incident: string | undefined): Promise<string | undefined> {
  if (incident === undefined) return undefined;
  const canEnd = plan.changes.some(
    (one) => one.kind === "effect" && deps.effects.get(one.system)?.open(one, "")?.ending !== undefined,
  );
  if (plan.access?.kind !== "grant" && !canEnd) return undefined;
  const survivor = await survivorOf(deps.store, incident);
  return survivor !== null && isOngoing(survivor) ? survivor.id : undefined;
}

/** In the transaction that ends the request, however it ends: what was not confirmed may exist all the same. */
export async function bindToIncident(deps: Deps, tx: Tx, request: Request): Promise<void> {
  if (request.endsWith === undefined || !isOver(request) || request.execution === null) return;
  const incident = await survivorOf(tx, request.endsWith);
  if (incident === null) return;
  if (isOngoing(incident)) await tx.incidents.put({ ...incident, bound: [...(incident.bound ?? []), request.id] });
  else await tx.jobs.put(jobOf(deps, incident, `end-bound:${request.id}`));
}

/** Stored with the incident's change, so that a kill loses none. */
export function boundJobs(deps: Deps, before: Incident | null, after: Incident): readonly Job[] {
  if (before === null || powersKey(before) === powersKey(after)) return [];
  const ending = after.state === "resolved" ? (after.bound ?? []) : [];
  return [
    ...ending.map((id) => jobOf(deps, after, `end-bound:${id}`)),
    ...(asksAboutIncidents(deps.policy()) ? [jobOf(deps, after, `decide-again:${after.revision}`)] : []),
  ];
}

function jobOf({ clock }: Deps, { id }: Incident, task: `${BoundTask}:${string}`): Job {
  return { id: `incident:${id}:${task}`, kind: "incident", request: noRequest, dueAt: clock.now() };
}

function powersKey({ id, state, severity, severityBy, service }: Incident): string {
  return JSON.stringify([id, state, severity, severityBy, service]);
}

/** Call it before deciding, and its answer in the transaction that claims: nothing starts on incidents that changed in between. */
export async function incidentGuard(
  deps: Pick<Deps, "policy" | "store">,
  { endsWith }: Pick<Request, "endsWith">,
): Promise<(tx: Reading) => Promise<Refusal | null>> {
  const keyIn = async (store: Reading) =>
    asksAboutIncidents(deps.policy()) ? (await ongoingIncidents(store)).map(powersKey).join() : "";
  const before = await keyIn(deps.store);
  return async (tx) => {
    const incident = endsWith === undefined ? null : await survivorOf(tx, endsWith);
    if (incident !== null && !isOngoing(incident))
      return refuse(
        "grant-over",
        `It ends with ${incident.id}, which is resolved.`,
        "If you still need it, request it again.",
      );
    if ((await keyIn(tx)) === before) return null;
    return refuse(
      "busy",
      "An incident changed just now.",
      "Your request is being checked again. You don't need to do anything.",
    );
  };
}

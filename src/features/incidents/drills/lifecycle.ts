// Opens a drill's incident once its fault is injected, and ends the fault or the incident when the other ends.

import { numberAt } from "../../../core/json/json.ts";
import type { Tx } from "../../../core/ports/store.ts";
import type { Incident } from "../../../core/records/incident.ts";
import type { TemporaryChange } from "../../../core/records/temporary-change.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { ongoingIncidents } from "../../../dispatch/api/incidents.ts";
import { endEarly, readTemporaryTarget } from "../../../dispatch/api/temporary-changes.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { actionContext, announcementChannel } from "../declare.ts";
import { drillStep, findRealIncident, serviceOfObject } from "../model/drill.ts";
import { openIncident } from "../model/open.ts";
import { changeIncident, storeIncidentStep } from "../record/store-step.ts";
import { handOverAlerts } from "./alerts.ts";

/** Ends the fault early if the drill has ended or a real incident is open on the service. */
export async function endDrillFaultIfNeeded(deps: Deps, tx: Tx, temporary: TemporaryChange): Promise<void> {
  if (temporary.drill === undefined) return;
  const open = await ongoingIncidents(tx);
  if (temporary.incident !== undefined && !open.some(({ id }) => id === temporary.incident))
    await endEarly(deps, tx, temporary, "The drill has ended.");
  else if (findRealIncident(open, temporary.object) !== undefined)
    await endEarly(deps, tx, temporary, "A real incident is open on the service.");
}

/** Returns true when no drill needs the temporary change any more. */
export async function advanceDrill(deps: Deps, temporary: TemporaryChange): Promise<boolean> {
  const { incident: id } = temporary;
  if (id === undefined) return !(await openDrill(deps, temporary));
  const isReady = temporary.outcome !== null && (await hasRecovered(deps, temporary));
  const incident = await changeIncident(deps, { id, actor: null }, (stored) =>
    drillStep(stored, { ...temporary, isReady }, deps.clock.now()),
  );
  if (isRefusal(incident)) return true;
  return (await handOverAlerts(deps, incident, temporary)) && incident.drill?.result !== null;
}

async function openDrill(deps: Deps, { id, drill, write, ending, channelId }: TemporaryChange): Promise<boolean> {
  if (drill === undefined || write !== "made" || ending !== null) return false;
  const announcedIn = await announcementChannel(deps, channelId);
  await deps.store.transact(async (tx) => {
    const temporary = await tx.temporaryChanges.get(id);
    if (temporary === null || temporary.incident !== undefined) return;
    const actor = temporary.as.person;
    const context = actionContext(deps, actor);
    const details = { title: drill.title, service: serviceOfObject(temporary.object), announcedIn, isDrill: true };
    const step = openIncident(await tx.incidents.nextId(), details, context);
    const incident: Incident = {
      ...step.incident,
      drill: {
        request: id,
        endsAt: temporary.endsAt ?? deps.clock.now(),
        targets: context.config.drills.targets,
        diagnosedAt: null,
        mendedAt: null,
        recoveredAt: null,
        result: null,
      },
    };
    await storeIncidentStep(deps, tx, { ...step, incident }, { actor, before: null });
    await tx.temporaryChanges.put({ ...temporary, incident: incident.id });
  });
  return true;
}

async function hasRecovered(deps: Deps, temporary: TemporaryChange): Promise<boolean> {
  const target = await readTemporaryTarget(deps, temporary);
  if (isRefusal(target)) return false;
  const count = (...path: string[]) => numberAt(target.live, 0, ...path);
  const isCurrent = count("status", "observedGeneration") >= count("metadata", "generation");
  return isCurrent && count("status", "readyReplicas") >= Math.max(1, count("spec", "replicas"));
}

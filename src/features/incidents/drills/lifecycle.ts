// Opens a drill's incident once its fault is injected, and ends each of the two when the other ends.

import { numberAt } from "../../../core/json/json.ts";
import type { Tx } from "../../../core/ports/store.ts";
import type { Incident } from "../../../core/records/incident.ts";
import type { TemporaryChange } from "../../../core/records/temporary-change.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { ongoingIncidents } from "../../../dispatch/decide/incident-guard.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { endEarly } from "../../../dispatch/temporary/record.ts";
import { readTemporaryTarget } from "../../../dispatch/temporary/undo.ts";
import { announcementChannel, occasionOf } from "../declare.ts";
import { drillStep, realIncidentOn, serviceOfObject } from "../model/drill.ts";
import { openIncident } from "../model/open.ts";
import { changeIncident, storeIncidentStep } from "../record/store-step.ts";
import { handOverAlerts } from "./alerts.ts";

/** Ends the fault early if the drill has ended or a real incident is open on the service. */
export async function endDrillFaultIfNeeded(deps: Deps, tx: Tx, timed: TemporaryChange): Promise<void> {
  if (timed.drill === undefined) return;
  const open = await ongoingIncidents(tx);
  if (timed.incident !== undefined && !open.some(({ id }) => id === timed.incident))
    await endEarly(deps, tx, timed, "The drill has ended.");
  else if (realIncidentOn(open, timed.object) !== undefined)
    await endEarly(deps, tx, timed, "A real incident is open on the service.");
}

/** True when no drill needs the temporary change any more. */
export async function advanceDrill(deps: Deps, timed: TemporaryChange): Promise<boolean> {
  const { incident: id } = timed;
  if (id === undefined) return !(await openDrill(deps, timed));
  const isReady = timed.outcome !== null && (await hasRecovered(deps, timed));
  const incident = await changeIncident(deps, { id, actor: null }, (stored) =>
    drillStep(stored, { ...timed, isReady }, deps.clock.now()),
  );
  if (isRefusal(incident)) return true;
  return (await handOverAlerts(deps, incident, timed)) && incident.drill?.result !== null;
}

async function openDrill(deps: Deps, { id, drill, write, ending, channelId }: TemporaryChange): Promise<boolean> {
  if (drill === undefined || write !== "made" || ending !== null) return false;
  const announcedIn = await announcementChannel(deps, channelId);
  await deps.store.transact(async (tx) => {
    const timed = await tx.timed.get(id);
    if (timed === null || timed.incident !== undefined) return;
    const actor = timed.as.person;
    const occasion = occasionOf(deps, actor);
    const declared = { title: drill.title, service: serviceOfObject(timed.object), announcedIn, isDrill: true };
    const step = openIncident(await tx.incidents.nextId(), declared, occasion);
    const incident: Incident = {
      ...step.incident,
      drill: {
        request: id,
        endsAt: timed.endsAt,
        targets: occasion.config.drills.targets,
        diagnosedAt: null,
        mendedAt: null,
        recoveredAt: null,
        result: null,
      },
    };
    await storeIncidentStep(deps, tx, { ...step, incident }, { actor, before: null });
    await tx.timed.put({ ...timed, incident: incident.id });
  });
  return true;
}

async function hasRecovered(deps: Deps, timed: TemporaryChange): Promise<boolean> {
  const seen = await readTemporaryTarget(deps, timed);
  if (isRefusal(seen)) return false;
  const count = (...path: string[]) => numberAt(seen.live, 0, ...path);
  const isCurrent = count("status", "observedGeneration") >= count("metadata", "generation");
  return isCurrent && count("status", "readyReplicas") >= Math.max(1, count("spec", "replicas"));
}

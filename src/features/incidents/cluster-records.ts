// Keeps ongoing incidents with their cluster when it is renamed, so that rules about them still apply there.
import type { IncidentReads } from "../../core/ports/incidents.ts";
import { maxOngoingIncidents, ongoingStates } from "../../core/records/incident-status.ts";
import { counted } from "../../core/text/plural.ts";
import type { ClusterRecordHooks } from "../../dispatch/feature.ts";
import { storeIncidentStep } from "./record/store-step.ts";

const listOngoing = (incidents: IncidentReads) => incidents.list({ states: ongoingStates, limit: maxOngoingIncidents });

export const incidentRecords: ClusterRecordHooks = {
  async list({ store }, cluster) {
    // Everybody reads the card, so it must not reveal a private incident.
    const { length } = (await listOngoing(store.incidents)).filter(
      ({ service, isPrivate }) => service?.cluster === cluster && !isPrivate,
    );
    return length === 0 ? [] : [{ what: counted(length, "ongoing incident"), onRename: "follows" }];
  },
  async rename(deps, tx, rename) {
    for (const before of await listOngoing(tx.incidents)) {
      const { service, alert } = before;
      if (service === null || rename(service.cluster) === service.cluster) continue;
      const cluster = rename(service.cluster);
      const incident = {
        ...before,
        service: { ...service, cluster },
        alert: alert?.cluster === service.cluster ? { ...alert, cluster } : alert,
      };
      const happened = [{ kind: "evidence", text: `Cluster ${service.cluster} is now called ${cluster}.` } as const];
      await storeIncidentStep(deps, tx, { incident, happened }, { actor: null, before });
    }
  },
};

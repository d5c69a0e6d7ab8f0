// Updates a drill's incident from the state of its fault and from the changes that people propose.

import type { ObjectRef } from "../../../core/kube/kube.ts";
import { notice } from "../../../core/messages/notice.ts";
import type { Incident } from "../../../core/records/incident.ts";
import { isOngoing, type Service, serviceText } from "../../../core/records/incident-status.ts";
import { changedObjects } from "../../../core/records/plan.ts";
import type { Request } from "../../../core/records/request.ts";
import type { TemporaryChange } from "../../../core/records/temporary-change.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { drillResults, drillTimes } from "./drill-messages.ts";
import { hasSameSubject } from "./open.ts";
import type { IncidentStep } from "./step.ts";

/** After a drill, pods get this long to become ready and alerts to stop. It is twice Alertmanager's default group_interval. */
export const drillSettleMs = 10 * minuteMs;

export const serviceOfObject = ({ cluster, namespace, name }: ObjectRef): Service => ({ cluster, namespace, name });

export function findRealIncident(open: readonly Incident[], object: ObjectRef): Incident | undefined {
  return open.find((item) => !item.isDrill && hasSameSubject(item, { title: "", service: serviceOfObject(object) }));
}

/** The bot's own diagnosis is instant and shows nothing about the team, so the team's first proposed change counts instead. */
export function withProposal(incident: Incident, { plan, createdAt }: Request): Incident {
  const { drill, service } = incident;
  if (drill?.diagnosedAt !== null || service === null || !isOngoing(incident)) return incident;
  const changesService = changedObjects(plan.changes).some((object) => serviceText(object) === serviceText(service));
  return changesService ? { ...incident, drill: { ...drill, diagnosedAt: createdAt } } : incident;
}

export function endDrillStep(incident: Incident, reason: string, now: number): IncidentStep {
  const text = `The drill has ended. ${reason}`;
  return {
    incident: { ...incident, state: "resolved", endedAt: now, changedAt: now },
    happened: [{ kind: "state", text }],
    says: [notice("info", [text])],
  };
}

type Fault = Pick<TemporaryChange, "ending" | "outcome"> & { readonly isReady: boolean };

/** Returns null if nothing has changed. */
export function drillStep(stored: Incident, { ending, outcome, isReady }: Fault, now: number): IncidentStep | null {
  const { drill: before } = stored;
  if (before?.result !== null) return null;
  const mendedAt = outcome?.kind === "changed" ? outcome.at : null;
  const drill = { ...before, mendedAt, recoveredAt: before.recoveredAt ?? (isReady ? now : null) };
  const measured = { ...stored, drill };
  const step = ending !== null && isOngoing(stored) ? endDrillStep(measured, ending.why, now) : { incident: measured };
  if (ending === null || outcome === null || (!isReady && now < outcome.at + drillSettleMs))
    return JSON.stringify(step.incident) === JSON.stringify(stored) ? null : step;
  const result = `${outcome.says} ${isReady ? "Its pods are ready." : "Its pods are NOT confirmed ready. Check the service."}`;
  const incident = { ...step.incident, drill: { ...drill, result } };
  const text = `Results: ${drillTimes(incident).join(" · ")}. ${result}`;
  return {
    incident,
    happened: [...(step.happened ?? []), { kind: "state", text }],
    says: [...(step.says ?? []), drillResults(incident)],
  };
}

// Chooses what the bot diagnoses for an incident, so that no cause of another object is attached to it.

import { isDeepStrictEqual } from "node:util";
import { type AlertObject, isClusterObject } from "../../../core/records/alert-subject.ts";
import { type Incident, serviceText } from "../../../core/records/incident.ts";
import { subjectOf } from "./alerts.ts";

/** The object of its alert, unless somebody has named another service since. */
export function incidentObject({ alert, service }: Incident): AlertObject | null {
  return alert?.object && isDeepStrictEqual(subjectOf(alert).service, service) ? alert.object : null;
}

/** Targets of `diagnose`, to try in this order. null: the incident is about a whole namespace or cluster. */
export function diagnosedTargets(incident: Incident): readonly string[] | null {
  const { service } = incident;
  const object = incidentObject(incident);
  if (service === null || (service.name === null && object === null)) return null;
  const named = service.name === null ? [] : [serviceText(service)];
  if (object === null || !isClusterObject(object)) return named;
  const ofKind = (kind: string, name: string | null) =>
    serviceText({ ...service, name: `${kind.toLowerCase()}/${name}` });
  const own = ofKind(object.kind, object.name);
  // A Deployment may have the same name as a Job or its CronJob.
  if (object.kind === "Job") return [own, ofKind("CronJob", service.name)];
  return ["Deployment", "StatefulSet", "DaemonSet", "Rollout", "CronJob"].includes(object.kind)
    ? [own]
    : [...named, own];
}

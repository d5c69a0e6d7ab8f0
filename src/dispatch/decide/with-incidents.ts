// Adds facts about incidents to a policy question. Nothing is read if the policy has no incident conditions.

import { asksAboutIncidents, mayCoverPlace } from "../../approvals/policy/match-incident.ts";
import type { PersonRef } from "../../core/person.ts";
import { isHuman, toPersonRef } from "../../core/person.ts";
import type { Question } from "../../core/policy/policy.ts";
import { toPolicyRequester } from "../../core/policy/question.ts";
import type { Incident } from "../../core/records/incident.ts";
import type { OpenIncident, SeveritySetter } from "../../core/records/incident-powers.ts";
import type { Request } from "../../core/records/request.ts";
import type { Refusal } from "../../core/refusal.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import type { Deps } from "../deps.ts";
import { withFacts } from "../hooks.ts";
import { firingDoubt } from "./alert-firing.ts";
import { ongoingIncidents } from "./incident-guard.ts";
import { checkSamePerson } from "./requester.ts";
import { withCi } from "./with-ci.ts";

export interface RequestOrigin extends Pick<Request, "requester" | "authors"> {
  /** The incident of the channel. */
  readonly incident?: string | undefined;
  readonly verb: string;
}

/** The channel that a private incident has left gives no powers: outsiders are still in it. */
export function originOfCommand(
  { incident, channelId, person }: CommandContext,
  verb: string,
  authors: readonly PersonRef[] = [],
): RequestOrigin {
  return {
    incident: incident?.room.channelId === channelId ? incident.id : undefined,
    verb,
    requester: toPersonRef(person),
    authors,
  };
}

export function originOfRequest({ incident, invocation, requester, authors }: Request): RequestOrigin {
  return { incident, verb: invocation.verb, requester, authors };
}

/** Without `origin`, incidents can only restrict. Every decision on a change runs this, so it also adds CI results and gates. */
export async function withIncidents(
  deps: Deps,
  base: Question | Refusal,
  origin?: RequestOrigin,
): Promise<Question | Refusal> {
  const question = isRefusal(base) ? base : await withFacts(deps, await withCi(deps, base));
  if (isRefusal(question) || question.verbKind !== "change" || !asksAboutIncidents(deps.policy())) return question;
  const parts = [question, ...(question.steps ?? [])];
  const open = (await ongoingIncidents(deps.store))
    .filter(({ isDrill }) => !isDrill)
    .map(incidentFacts)
    .filter((item) =>
      parts.some(({ places }) => places.length === 0 || places.some((place) => mayCoverPlace(item, place))),
    );
  const incident = origin?.incident === undefined ? null : await deps.store.incidents.get(origin.incident);
  if (origin === undefined || incident === null) return { ...question, incidents: { open } };
  const setter = await findSeveritySetter(deps, incident, origin, question);
  const setBy =
    isRefusal(setter) || parts.every(({ places }) => places.length === 0)
      ? setter
      : await withAlertDoubt(deps, incident, setter);
  // `halt` has no place, is never relaxed, and must not wait for the directory.
  if (isRefusal(setBy)) return question.places.length === 0 ? { ...question, incidents: { open } } : setBy;
  const { state, isDrill } = incident;
  const here = { ...incidentFacts(incident), state, isDrill, setBy, verb: origin.verb };
  return { ...question, incidents: { open, here } };
}

/** Runs at every decision, so also right before a relaxed request executes. */
async function withAlertDoubt(deps: Deps, incident: Incident, setBy: SeveritySetter): Promise<SeveritySetter> {
  if (setBy.kind !== "alert" || !setBy.isTrusted || setBy.hasStopped === true) return setBy;
  const doubt = await firingDoubt(deps, incident, setBy.name);
  return doubt === null ? setBy : { ...setBy, doubt };
}

function incidentFacts({ id, severity, service, isPrivate }: Incident): OpenIncident {
  return { id, severity, isPrivate, scope: service && { cluster: service.cluster, namespace: service.namespace } };
}

async function findSeveritySetter(
  deps: Deps,
  { severity, severityBy: by }: Incident,
  { requester, authors }: RequestOrigin,
  { beneficiary: gains, sharedWith = [] }: Question,
): Promise<SeveritySetter | Refusal> {
  if (by.kind === "proposed") return by;
  if (by.kind === "alert") return { ...by, isTrusted: deps.inForce().incidents.alerts?.trusted[by.name] === severity };
  const { name, userId, human } = by.person;
  const setter = await deps.people.person(userId);
  // A short outage of the directory must not remove the powers permanently.
  if (isRefusal(setter)) return setter.code === "identity-unknown" ? setter : { kind: "gone", name };
  if (setter.runsAs !== undefined || checkSamePerson(by.person, setter) !== null) return { kind: "gone", name };
  const beneficiary = gains === undefined ? null : await deps.people.person(gains.userId);
  if (isRefusal(beneficiary)) return beneficiary;
  const involved = [requester, ...authors, ...sharedWith, ...(beneficiary === null ? [] : [toPersonRef(beneficiary)])];
  const isInvolved = involved.some((ref) => ref.userId === userId || ref.human === human || isHuman(setter, ref.human));
  return isInvolved ? { kind: "involved", name } : { kind: "person", name, who: toPolicyRequester(setter) };
}

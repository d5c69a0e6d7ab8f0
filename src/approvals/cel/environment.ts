// Builds the variables of CEL conditions from a question. Unknown values are left out, so reading them fails.

import type { CelInput } from "@bufbuild/cel";
import type { Place, PolicyRequester, Question } from "../../core/policy/policy.ts";
import { weekdays } from "../../core/time/weekdays.ts";
import { localTime } from "../freezes/freeze.ts";
import { planNumbers } from "../policy/plan-numbers.ts";
import type { Values } from "./expression.ts";

const cache = new WeakMap<Question, Values>();

/** All variables but `place` and `now`. Cached for the question's lifetime, because many rules see one question. */
export function toCelValues(question: Question): Values {
  const cached = cache.get(question);
  if (cached !== undefined) return cached;
  const { who, places } = question;
  const values: Values = {
    verb: question.verb,
    typed: question.typed ?? question.verb,
    action: question.verbKind,
    args: toMap(question.args),
    who: whoValue(who),
    beneficiary: whoValue(question.beneficiary ?? who),
    places: places.map(placeValue),
    risks: [...question.risks],
    plan: planValue(places),
    reason: question.reason ?? "",
  };
  cache.set(question, values);
  return values;
}

/** `omit` names the fields to leave out, because the value that the expression looks for in them is unknown. */
export function whoValue(
  who: PolicyRequester,
  omit: { readonly groups?: boolean; readonly onCall?: boolean; readonly subject?: boolean } = {},
): Record<string, CelInput> {
  return {
    userId: who.userId,
    ...(omit.subject === true ? {} : { subject: who.subject ?? "" }),
    ...(omit.groups === true ? {} : { groups: [...who.groups] }),
    assurance: who.assurance,
    agent: who.agent !== undefined,
    client: who.agent ?? "",
    ...(who.onCall === undefined || omit.onCall === true ? {} : { onCall: [...who.onCall] }),
  };
}

/** Leaves out the fields that a scope does not fix, and the labels of an object if nobody has read them. */
export function placeValue(place: Place): Record<string, CelInput> {
  const isScope = place.name === "";
  const isOpen = isScope || place.clusterEnvironment !== undefined;
  const fields = { cluster: place.cluster, environment: place.environment, kind: place.kind };
  const value: Record<string, CelInput> = Object.fromEntries(
    Object.entries(fields).filter(([, text]) => !isOpen || text !== ""),
  );
  const isNamespaceOpen = place.namespace === null && (isOpen || place.isInEveryNamespace === true);
  if (!isNamespaceOpen) value.namespace = place.namespace ?? "";
  value.sql = place.sql?.kind ?? "";
  if (isScope) return value;
  value.name = place.name;
  if (place.labelsKnown !== false) value.labels = toMap(place.labels);
  value.operation = place.operation ?? "";
  value.replicas = replicasValue(place.replicas ?? { before: 0, after: 0 });
  return value;
}

export function nowValue(now: number, zone: string): Record<string, CelInput> {
  const { date, day, minute } = localTime(now, zone);
  const [hour, rest] = [BigInt(Math.floor(minute / 60)), BigInt(minute % 60)];
  return { date, weekday: weekdays[day - 1] ?? "", hour, minute: rest, zone };
}

function planValue(places: readonly Place[]): Record<string, CelInput> {
  const { objects, namespaces, deletions, replicas, rows } = planNumbers(places);
  return {
    objects: BigInt(objects),
    namespaces: BigInt(namespaces),
    deletions: BigInt(deletions),
    ...(Number.isFinite(rows) && { rows: BigInt(rows) }),
    replicas: replicasValue(replicas),
  };
}

function replicasValue({
  before,
  after,
}: {
  readonly before: number;
  readonly after: number;
}): Record<string, CelInput> {
  return { before: BigInt(Math.trunc(before)), after: BigInt(Math.trunc(after)) };
}

/** Keys that users choose go into a map, so that they never become properties of an object. */
function toMap(texts: Readonly<Record<string, string>>): ReadonlyMap<string, string> {
  return new Map(Object.entries(texts));
}

// Compares a forecast with what the controllers did. The README defines the words.
import { at, type JsonObject, listAt } from "../../../src/core/json/json.ts";
import {
  controllersOf,
  hasEnded,
  isTerminating,
  kindOf,
  nameOf,
  nodeOf,
  ofKind,
  type State,
  slicesOf,
  titleOf,
  uidOf,
} from "./objects.ts";
import type { Forecast } from "./plan.ts";

export interface Trial {
  readonly before: State;
  readonly after: State;
  readonly target: JsonObject;
  readonly isDeletion: boolean;
  readonly forecast: Forecast;
}

export interface Verdict {
  readonly isMiss: boolean;
  readonly isHarmful: boolean;
  /** Whether the forecast names any loss. */
  readonly isAlarm: boolean;
  readonly isUnknown: boolean;
  /** The losses that the forecast does not name. */
  readonly unnamed: readonly string[];
  readonly falseAlarms: readonly string[];
}

const revisions = ["ReplicaSet", "ControllerRevision"];

/** Controllers make and delete these at will. They count through the Service that they describe. */
const isOfService = (title: string): boolean => /^(?:EndpointSlice|Endpoints)\//.test(title);

export function judge(trial: Trial): Verdict {
  const { before, after, target, isDeletion, forecast } = trial;
  const staying = new Set(after.filter((object) => !isTerminating(object)).map(uidOf));
  const gone = before.filter((object) => !staying.has(uidOf(object)) && !isOfService(titleOf(object)));
  const deleted = gone.filter((object) => !(isDeletion && uidOf(object) === uidOf(target)));
  const emptied = ofKind(before, "Service")
    .filter((service) => hasEndpoints(before, service) && !hasEndpoints(after, service))
    .map(titleOf);

  const workloadsOf = (object: JsonObject): readonly string[] => {
    const isReplaceable = ["Pod", ...revisions].includes(kindOf(object));
    const owners = isReplaceable ? controllersOf(before, object) : [];
    return owners.filter((owner) => staying.has(uidOf(owner))).map(titleOf);
  };
  // Each new template pushes the oldest revision out of the history, also while no pod is replaced.
  const countNew = (kind: string): number => without(ofKind(after, kind).map(uidOf), before.map(uidOf)).length;
  const isOutdated = (object: JsonObject): boolean =>
    revisions.includes(kindOf(object)) && workloadsOf(object).includes(titleOf(target)) && countNew(kindOf(object)) > 0;
  const isNamed = (object: JsonObject): boolean =>
    forecast.deleted.includes(titleOf(object)) ||
    isOutdated(object) ||
    workloadsOf(object).some((one) => forecast.replaced.includes(one));
  const isEmptyingNamed = (service: string): boolean =>
    forecast.emptied.includes(service) || forecast.deleted.includes(service);

  const replaced = ofKind(deleted, "Pod").flatMap(workloadsOf);
  const named = forecast.deleted.filter((title) => !isOfService(title));
  const isRollout = (pod: JsonObject): boolean =>
    !isDeletion && (workloadsOf(pod).includes(titleOf(target)) || kindOf(target) === "HorizontalPodAutoscaler");
  const isHarm = (object: JsonObject): boolean =>
    kindOf(object) === "Pod"
      ? !hasEnded(object) && !isRollout(object)
      : ![...revisions, "Lease"].includes(kindOf(object));

  const unnamed = deleted.filter((object) => !isNamed(object));
  const unnamedServices = emptied.filter((service) => !isEmptyingNamed(service));
  // The unknown of a node's deletion is about what the node owns.
  const isEvicted = (pod: JsonObject): boolean => kindOf(target) === "Node" && nodeOf(pod) === nameOf(target);
  const isUnknown = forecast.unknowns.length > 0;

  return {
    isMiss: isUnknown ? isDeletion && unnamed.some(isEvicted) : unnamed.length + unnamedServices.length > 0,
    isHarmful: emptied.length > 0 || deleted.some(isHarm),
    isAlarm: named.length + forecast.replaced.length + forecast.emptied.length > 0,
    isUnknown,
    unnamed: [...say("deleted", unnamed.map(titleOf)), ...say("emptied", unnamedServices)],
    falseAlarms: [
      ...say("deleted", without(named, gone.map(titleOf))),
      ...say("replaced", without(forecast.replaced, replaced)),
      ...say("emptied", without(forecast.emptied, emptied)),
    ],
  };
}

const say = (what: string, titles: readonly string[]): readonly string[] => titles.map((title) => `${title} ${what}`);

const without = (all: readonly string[], some: readonly string[]): readonly string[] =>
  all.filter((one) => !some.includes(one));

/** kube-proxy and the DNS ignore the slices of an ExternalName, and a slice without a port takes no connection. */
function hasEndpoints(state: State, service: JsonObject): boolean {
  const present = state.find((object) => uidOf(object) === uidOf(service));
  if (present === undefined || at(present, "spec", "type") === "ExternalName") return false;

  const needsPort = listAt(present, "spec", "ports").length > 0;
  return slicesOf(state, service)
    .filter((slice) => !needsPort || listAt(slice, "ports").length > 0)
    .flatMap((slice) => listAt(slice, "endpoints"))
    .some((endpoint) => at(endpoint, "conditions", "ready") === true);
}

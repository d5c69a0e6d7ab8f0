// Simulates the policy question of a change from the verb's definition alone, without a plan.

import { countsAsApply, furtherEffects } from "../../changes/exceptions.ts";
import { addTypedObjectQuestions } from "../../changes/implied-verbs.ts";
import { singularOf } from "../../core/kube/kube.ts";
import type { SameEffect } from "../../core/policy/edited.ts";
import type { ImpliedQuestion, Place, Question } from "../../core/policy/policy.ts";
import type { AnyAction } from "../../core/verbs/action.ts";

type Definition = Pick<AnyAction, "name" | "intent" | "access" | "typicalPlan">;

export function simulateChange(
  action: Definition,
  { args, places: given }: Pick<Question, "args" | "places">,
): Pick<Question, "places" | "implied"> {
  const operation = action.intent === "delete" ? "delete" : "update";
  const places = given.map(
    (place): Place => createdPlace(action, place) ?? (place.name === "" ? place : { operation, ...place }),
  );
  const typedPlaces = given
    .filter((place) => createdPlace(action, place) !== null)
    .map(({ operation: _, replicas: __, ...place }) => place);
  const all = [...places, ...evictedPlaces(action, places)].flatMap((place) => impliedAt(action, place, args));
  const others = all.filter(({ verb }) => verb !== action.name);
  const implied = addTypedObjectQuestions(others, { verb: action.name, args }, typedPlaces);
  return { places, ...(implied.length === 0 ? {} : { implied }) };
}

/** If a verb creates another kind in its target's API group, it creates it from the target, like a Job from a CronJob. */
function createdPlace({ access = [] }: Definition, place: Place): Place | null {
  const kinds = access.flatMap((rule) =>
    "resource" in rule && rule.subresource === undefined && rule.group !== "" && rule.verbs.includes("create")
      ? [singularOf(`${rule.resource}.${rule.group}`)]
      : [],
  );
  const kind = kinds.find((candidate) => kindGroup(candidate) === kindGroup(place.kind));
  if (place.name === "" || kind === undefined || kinds.includes(place.kind)) return null;
  return { ...place, kind, name: `${place.name}-r-0000000`, operation: "create" };
}

const kindGroup = (kind: string): string => kind.split(".").slice(1).join(".");

/** Unless the question names the pods, any pod of the cluster may be evicted. */
function evictedPlaces({ access = [] }: Definition, places: readonly Place[]): readonly Place[] {
  const evicts = access.some((rule) => "resource" in rule && rule.subresource === "eviction");
  if (!evicts || places.some(({ kind }) => kind === "pod")) return [];
  return places.map(({ cluster, environment }) => ({
    cluster,
    environment,
    namespace: null,
    kind: "pod",
    name: "",
    labels: {},
    operation: "delete",
  }));
}

function typicalEffects({ name, intent, typicalPlan }: Definition, args: Question["args"]): readonly SameEffect[] {
  const write = typicalPlan?.(args).write;
  return write === undefined ? [] : furtherEffects(write, { verbs: [name], intent, text: "" });
}

function impliedAt(action: Definition, place: Place, args: Question["args"]): readonly ImpliedQuestion[] {
  const { intent, access } = action;
  const { cluster, namespace, operation, replicas } = place;
  const target = `${cluster}:${namespace === null ? "" : `${namespace}/`}${place.kind}/${place.name}`;
  const as = (verb: string, given: Question["args"]): readonly ImpliedQuestion[] => [
    { verb, args: given, places: [place] },
  ];
  if (access === undefined) return [];
  if (operation === "delete") return as("delete", { target });
  const isScaled = operation === "update" && replicas !== undefined && replicas.before !== replicas.after;
  return [
    ...(countsAsApply(intent) ? as("apply", { cluster, ...(namespace === null ? {} : { namespace }) }) : []),
    ...(isScaled ? as("scale", { target, replicas: String(replicas.after) }) : []),
    ...(args.image === undefined ? [] : as("set image", { target, images: `*=${args.image}` })),
    ...typicalEffects(action, args).map((effect) => ({ ...effect, args: { target, ...effect.args }, places: [place] })),
  ];
}

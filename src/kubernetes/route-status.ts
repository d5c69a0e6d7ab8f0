// Reads from an HTTPRoute's status whether its gateways have accepted it. Istio's VirtualService has no status by default.

import { type Json, type JsonObject, listAt, mapAt, numberAt, textAt } from "../core/json/json.ts";

interface Trouble {
  readonly message: string;
  /** The controller does report, but has not reached the latest change yet. */
  readonly isBehind?: true;
}

/** Why the route as it is now may not be in effect. */
export const checkRouteAccepted = (route: JsonObject): string | null => routeTroubles(route)[0]?.message ?? null;

/** Why no confirmation of new weights is to be expected. */
export const checkRouteConfirms = (route: JsonObject): string | null =>
  routeTroubles(route).find(({ isBehind }) => isBehind !== true)?.message ?? null;

function routeTroubles(route: JsonObject): readonly Trouble[] {
  if (textAt(route, "kind") === "VirtualService") return [];
  const parents = listAt(route, "spec", "parentRefs");
  if (parents.length === 0) return [{ message: "The route names no gateway." }];
  return parents.flatMap((parent) => findTrouble(route, parent) ?? []);
}

function findTrouble(route: JsonObject, parent: Json): Trouble | null {
  const name = `${textAt(parent, "kind") || "Gateway"} ${textAt(parent, "name")}`;
  const reports = reportsOn(route, parent)
    .map((item) => listAt(item, "conditions").filter((it) => ["Accepted", "ResolvedRefs"].includes(textAt(it, "type"))))
    .filter((conditions) => conditions.some((condition) => textAt(condition, "type") === "Accepted"));
  if (reports.length === 0) return { message: `${name} has not accepted the route.` };
  const generationOf = (conditions: readonly Json[]): number =>
    Math.min(...conditions.map((condition) => numberAt(condition, 0, "observedGeneration")));
  // A controller that was replaced leaves its report behind.
  const latest = Math.max(...reports.map(generationOf));
  const isCurrent = latest >= numberAt(route, 0, "metadata", "generation");
  if (latest > 0 && !isCurrent) return { message: `${name} has not confirmed the current weights.`, isBehind: true };
  const refusing = reports
    .filter((conditions) => generationOf(conditions) === latest)
    .flat()
    .find((item) => textAt(item, "status") !== "True");
  if (refusing !== undefined) return { message: `${name} rejects the route (${textAt(refusing, "reason")}).` };
  if (isCurrent) return null;
  return {
    message: `${name} has accepted the route, but can't confirm its weights: it reports no observedGeneration.`,
  };
}

/** Controllers leave reports on former parents behind, and some leave out the section or the port. */
function reportsOn(route: JsonObject, parent: Json): readonly Json[] {
  const identity = (ref: Json): string =>
    [
      textAt(ref, "kind") || "Gateway",
      textAt(ref, "namespace") || textAt(route, "metadata", "namespace"),
      textAt(ref, "name"),
    ].join("/");
  const wanted = mapAt(parent);
  const onParent = listAt(route, "status", "parents").filter(
    (item) => identity(mapAt(item, "parentRef")) === identity(parent),
  );
  const matching = (fits: (reported: Json | undefined, given: Json | undefined) => boolean) =>
    onParent.filter((item) => ["sectionName", "port"].every((key) => fits(mapAt(item, "parentRef")[key], wanted[key])));
  const exact = matching((reported, given) => reported === given);
  return exact.length > 0 ? exact : matching((reported, given) => reported === given || !reported || !given);
}

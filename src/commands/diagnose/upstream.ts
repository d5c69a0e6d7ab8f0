// Nests a cause under the one that it follows from in another object: a caller under its callee, a route under its Gateway.
// The layers of `rank.ts` can't do that, because both may fail in the same layer.
import { minuteMs } from "../../core/time/duration.ts";
import { hasReadyEndpoint, podsBehind } from "./backends.ts";
import { reliedOnBy } from "./custom/references.ts";
import { reportsOwnState } from "./custom.ts";
import type { Finding } from "./finding.ts";
import { keyOf, nameOf } from "./named.ts";
import { type Call, callsOf, formatCall } from "./network/calls.ts";
import { type Ranked, reachOf } from "./rank.ts";
import { isReady } from "./release.ts";
import { isAbout } from "./target.ts";
import type { World } from "./world.ts";

/** The symptoms of a program whose dependency is down. */
const symptoms: ReadonlySet<string> = new Set([
  "readiness-probe-fails",
  "readiness-flaps",
  "startup-probe-fails",
  "liveness-probe-kills",
  "init-container-hangs",
  "container-crashes",
  "container-exits",
  "short-of-pods",
  "rollout-late",
  "job-failed",
]);
/** These cut off all callers although pods are ready. */
const cutsOff = /^(?:service-(?:port|protocol)-.*|network-policy-blocks)$/;

/** A caller may notice before the callee's own state shows it. */
const slackMs = 5 * minuteMs;

/** The weight if a callee is down, but nothing shows that the target suffers from it. */
const besideWeight = 55;

export function withUpstream(world: World, roots: readonly Ranked[]): readonly Ranked[] {
  const causes = roots.filter(({ isRisk }) => !isRisk);
  const reaches = new Map(causes.map((one) => [one, reachOf(world, one)]));
  const callsTo = Map.groupBy(causes.length === 0 ? [] : callsOf(world), ({ service }) => keyOf(service));
  const broken = new Map(
    causes.map((cause) => [
      cause,
      [...(reaches.get(cause) ?? [])]
        .flatMap((key) => callsTo.get(key) ?? [])
        .filter((call) => isCutOff(world, cause, call)),
    ]),
  );
  const above = new Map<Ranked, Ranked>();
  const topOf = (one: Ranked): Ranked => {
    const next = above.get(one);
    return next === undefined ? one : topOf(next);
  };
  for (const effect of causes) {
    const follows = (cause: Ranked): boolean =>
      reliesOn(world, effect, cause) || (broken.get(cause) ?? []).some((call) => isEffect(effect, cause, call));
    // If two causes depend on each other, the higher ranked one stays on top.
    const cause = causes.find((one) => topOf(one) !== effect && follows(one));
    if (cause !== undefined) above.set(effect, cause);
  }
  const below = Map.groupBy(above.keys(), topOf);
  // A cause takes the place of its highest effect.
  const tops = [...new Set(roots.map(topOf))];
  // An operator or an app mostly repeats that one of its objects fails. It may also have its own reason, so it stays.
  const isEcho = (one: Ranked): boolean =>
    one.cause === "custom-resource-not-ready" &&
    causes.some(
      (other) =>
        other !== one &&
        other.weight >= 50 &&
        one.harmed.slice(1).some((own) => keyOf(own) === keyOf(other.on) && keyOf(own) === keyOf(other.object)),
    );
  const order = (one: Ranked): number => (one.isRisk ? 2 : Number(isEcho(one)));
  return tops
    .toSorted((a, b) => order(a) - order(b))
    .map((root) => {
      const calls = broken.get(root) ?? [];
      const effects = (below.get(root) ?? []).flatMap((one): readonly Finding[] => [one, ...one.explains]);
      const callers = [...new Map(calls.map((call) => [call.workload, call])).values()];
      const isBeside =
        effects.length === 0 && calls.length > 0 && !isAbout(world, { ...root, reach: reaches.get(root) ?? new Set() });
      return {
        ...root,
        isBeside,
        weight: isBeside ? Math.min(root.weight, besideWeight) : root.weight,
        harmed: [...root.harmed, ...callers.map(({ workload }) => nameOf(workload))],
        evidence: [...root.evidence, ...callers.slice(0, 2).map((call) => ({ says: formatCall(call), weight: 0 }))],
        explains: [...root.explains, ...effects],
      };
    })
    .toSorted((a, b) => Number(a.isRisk) - Number(b.isRisk) || Number(a.isBeside) - Number(b.isBeside))
    .map(({ isBeside: _, ...root }) => root);
}

function isCutOff(world: World, cause: Ranked, { callee, pods }: Call): boolean {
  if (callee === undefined || cause.harmed.some((one) => pods.some((pod) => keyOf(nameOf(pod)) === keyOf(one))))
    return false;
  if (cutsOff.test(cause.cause)) return true;
  const isDown = !hasReadyEndpoint(world, callee) && !podsBehind(world, callee).some(isReady);
  return isDown && !/^(?:autoscaler|alert|requests|helm)-/.test(cause.cause);
}

function isEffect(effect: Ranked, cause: Ranked, { harm, workload }: Call): boolean {
  if (harm === "none" || !symptoms.has(effect.cause) || keyOf(effect.on) !== keyOf(nameOf(workload))) return false;
  return harm === "proven" || cause.since === null || effect.since === null || cause.since <= effect.since + slackMs;
}

function reliesOn(world: World, effect: Ranked, cause: Ranked): boolean {
  const object = world.get(effect.object);
  if (object === undefined || !reportsOwnState(object)) return false;
  const owner = world.controller(object);
  // Objects that an operator created for another, such as a Certificate's requests, add nothing to that object's
  // finding.
  return [...reliedOnBy(object), ...(owner === undefined ? [] : [nameOf(owner)])].some(
    (one) => keyOf(one) === keyOf(cause.object),
  );
}

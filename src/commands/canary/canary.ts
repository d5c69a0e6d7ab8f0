// `canary`: shifts a route's weights step by step.
// The plan's change is the first step, and the plan's `end` holds the others.

import { draft, formatObjectInProse } from "../../changes/drafts/change.ts";
import { examplePart } from "../../core/hint.ts";
import { fullName, typedName } from "../../core/kube/kube.ts";
import { canaryTerms, missingDataTimeoutMs } from "../../core/records/canary.ts";
import { isRefusal, type Refusal, refuse, withWrongValue } from "../../core/refusal.ts";
import { hourMs, minuteMs } from "../../core/time/duration.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { flag, parsedFlag, target, wholeNumber, word } from "../../core/verbs/params.ts";
import { readDuration } from "../../core/verbs/read-args.ts";
import { type Live, readLive, requireCluster } from "../../kubernetes/live/live.ts";
import { workloadBehind } from "../../kubernetes/live/workload-behind.ts";
import { checkRouteConfirms } from "../../kubernetes/route-status.ts";
import {
  type Backend,
  routeKinds,
  routeResources,
  routeRules,
  routeSplit,
  ruleBackends,
  rulesPath,
  splitAt,
  splitPatch,
  splitsWith,
  weightPercent,
} from "../../kubernetes/routes.ts";
import { checkNotControlled, routingChange } from "../traffic/routing/routing-change.ts";

const badArgument = (message: string, example: string): Refusal =>
  refuse("bad-argument", message, examplePart(`canary ROUTE BACKEND ${example}`));

function readSteps(text: string): readonly number[] | Refusal {
  const steps = text.split(",").map((part) => (/^[1-9]\d{0,2}$/.test(part) ? Number(part) : Number.NaN));
  if (steps.length <= 10 && steps.every((step, index) => step <= 100 && step > (steps[index - 1] ?? 0))) return steps;
  return badArgument(`Steps are up to 10 rising numbers from 1 to 100, not “${text}”.`, "--steps 10,50,100");
}

function readEvery(text: string): number | Refusal {
  const ms = readDuration(text);
  if (isRefusal(ms) || (ms >= 10_000 && ms <= hourMs)) return ms;
  return badArgument(`A step lasts from 10s to 1h, not ${text}.`, "--every 5m");
}

/** The sign is required: 0.05 could mean 5% or 0.05%. */
function readPercent(text: string): number | Refusal {
  if (/^\d{1,2}(\.\d{1,3})?%$/.test(text)) return Number.parseFloat(text);
  return badArgument(`The limit is a percentage below 100 with its sign, not “${text}”.`, "--max-errors 0.5%");
}

const minRequestsParam = {
  usage: "N",
  summary: "the fewest requests in a step; 100 if left out",
  min: 1,
  max: 100_000_000,
};

/** Defines and validates the parameters of `canary`. */
export const canaryParams = {
  target: target({
    kinds: routeKinds,
    scope: "object",
    label: "HTTPRoute or VirtualService",
    summary: "an HTTPRoute or a VirtualService",
  }),
  backend: word({ usage: "BACKEND", summary: "the Service or Istio subset of the new version" }),
  steps: parsedFlag({ usage: "PERCENTS", summary: "its share at each step; 10,25,50,100 if left out" }, readSteps),
  every: parsedFlag({ usage: "DURATION", summary: "how long each step is checked; 5m if left out" }, readEvery),
  maxErrors: parsedFlag({ usage: "PERCENT", summary: "the highest error rate; 1% if left out" }, readPercent),
  minRequests: parsedFlag(minRequestsParam, wholeNumber(minRequestsParam)),
  instance: flag({ usage: "NAME", summary: "which Prometheus, if the cluster has several" }),
};

/** The request waits this long for an undo that fails. The bot keeps trying after that too. */
const undoWithinMs = 10 * minuteMs;

export const canary = defineChange({
  name: "canary",
  intent: "apply",
  alsoDecidedAs: ["apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  // The undo must read the route even if the requester has lost their own rights.
  access: routeResources.map((route) => ({ ...route, verbs: ["get", "patch"] })),
  summary: "Shift traffic step by step while errors stay low",
  examples: [
    "canary storefront/gallery v2",
    "canary storefront/gallery v2 --steps 5,50,100 --every 10m --max-errors 0.5%",
  ],
  params: canaryParams,
  needs: ["clusters", "canaries"],
  async observe({ clusters, canaries }, { target, backend: input, instance }, { requestId }) {
    const live = await readLive(clusters, target);
    if (isRefusal(live)) return live;
    const backend =
      checkNotControlled(live) ?? (await canaries.checkRouteFree(target, requestId)) ?? findBackend(live, input);
    if (isRefusal(backend)) return backend;
    const cluster = requireCluster(clusters, target.cluster);
    const workload = isRefusal(cluster) ? cluster : await workloadBehind(cluster, target, backend);
    if (isRefusal(workload)) return workload;
    const server = canaries.serverFor(target.cluster, instance);
    return isRefusal(server) ? server : { live, backend, workload, server };
  },
  decide({ live, backend: { id: to, percent }, workload: { kind, name, uid }, server }, args, { isAhead }) {
    const { object, ref } = live;
    const { steps = [10, 25, 50, 100].filter((step) => step > percent), every: everyMs = 300_000 } = args;
    const [first = 0] = steps;
    if (first <= percent)
      return refuse(
        "already-so",
        `${to} already gets ${Math.round(percent)}% of the requests, and the first step must be higher.`,
        weightsHint(live),
      );
    // An earlier step of the run may create or repair the route.
    const unconfirmed = isAhead === true ? null : checkRouteConfirms(object);
    if (unconfirmed !== null)
      return refuse(
        "not-confirmed",
        `A canary on ${fullName(ref)} would go back at its first step, since each step needs the gateway's confirmation. ${unconfirmed}`,
        `See its status: \`/ops describe ${typedName(ref)}\`. To set the weights without a check, use \`/ops apply\`.`,
      );
    const during = splitAt(object, to, first);
    const afterMs = steps.length * (everyMs + missingDataTimeoutMs) + missingDataTimeoutMs;
    const limits = { maxErrorPercent: args.maxErrors ?? 1, minRequests: args.minRequests ?? 100 };
    const planned = { to, workload: { kind: kind.kind, name, uid }, server, steps, everyMs, ...limits };
    return draft({
      ...routingChange(live, splitPatch(object, to, during)),
      title: `Canary: shift ${formatObjectInProse(ref)} to ${name}`,
      goals: [{ kind: "canary", object: ref }],
      undo: { kind: "none", because: "The bot puts the weights back unless every step passes its check." },
      notes: canaryTerms(planned),
      end: { afterMs, field: rulesPath(object), before: routeSplit(object, to), during, canary: planned },
      verifyWithinMs: afterMs + undoWithinMs,
    });
  },
});

const weightsHint = ({ ref }: Live): string => `See its backends: \`/ops traffic ${typedName(ref)}\``;

/** Finds the backend that was typed, with its highest share in any rule. */
function findBackend(live: Live, input: string): (Backend & { readonly percent: number }) | Refusal {
  const refuseRoute = (message: string) =>
    refuse("bad-argument", `${fullName(live.ref)} ${message}`, weightsHint(live));
  const rules = routeRules(live.object)
    .map((rule) => ruleBackends(live.object, rule))
    .filter((backends) => backends.length > 1);
  const matches = rules
    .flatMap((backends) => backends.map((entry) => ({ ...entry, percent: weightPercent(entry, backends) })))
    .filter(({ id, subset }) => input === id || input === subset)
    .toSorted((a, b) => b.percent - a.percent);
  const [backend] = matches;
  if (backend === undefined)
    return withWrongValue(
      input,
      refuseRoute(`has no rule with “${input}” and a second backend. Add the new version with weight 0 first.`),
    );
  if (matches.some(({ id }) => id !== backend.id))
    return withWrongValue(input, refuseRoute(`has several subsets “${input}”. Name one, such as ${backend.id}.`));
  const shiftedRules = rules.filter((backends) => splitsWith(backends, backend.id));
  if (shiftedRules.some((backends) => backends.length > 2 || backends.every(({ id }) => id === backend.id)))
    return refuseRoute(`must have exactly one other backend in each rule with ${backend.id}.`);
  if (shiftedRules.some((backends) => backends.every(({ weight }) => weight === 0)))
    return refuseRoute("has a rule whose weights are all 0. A canary would turn it on.");
  return backend;
}

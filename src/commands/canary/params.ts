// Defines and validates the parameters of `canary`.

import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { hourMs } from "../../core/time/duration.ts";
import { flag, parsedFlag, target, wholeNumber, word } from "../../core/verbs/params.ts";
import { readDuration } from "../../core/verbs/read-args.ts";
import { routeKinds } from "../../kubernetes/routes.ts";

const badArgument = (message: string, example: string): Refusal =>
  refuse("bad-argument", message, `Example: \`/ops canary ROUTE BACKEND ${example}\``);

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

export const canaryParams = {
  target: target({ kinds: routeKinds, scope: "object", summary: "an HTTPRoute or a VirtualService" }),
  backend: word({ usage: "BACKEND", summary: "the Service or Istio subset of the new version" }),
  steps: parsedFlag({ usage: "PERCENTS", summary: "its share at each step; 10,25,50,100 if left out" }, readSteps),
  every: parsedFlag({ usage: "DURATION", summary: "how long each step is checked; 5m if left out" }, readEvery),
  maxErrors: parsedFlag({ usage: "PERCENT", summary: "the highest error rate; 1% if left out" }, readPercent),
  minRequests: parsedFlag(minRequestsParam, wholeNumber(minRequestsParam)),
  instance: flag({ usage: "NAME", summary: "which Prometheus, if the cluster has several" }),
};

// Separates from a request what a plugin learned in its steps. That may hold a secret, so it is never stored in clear.
import type { JsonObject } from "../core/json/json.ts";
import { isOver, type Request } from "../core/records/request.ts";

/** One entry for each step, in order. */
export type Learned = readonly (JsonObject | null)[];

/** `learned` is absent if there is none, or if the request has ended and nothing needs it any more. */
export function takeLearned(whole: Request): { readonly request: Request; readonly learned?: Learned } {
  const { execution } = whole;
  if (!execution?.steps.some((step) => step.learned !== undefined)) return { request: whole };

  const steps = execution.steps.map(({ learned: _, ...step }) => step);
  const request = { ...whole, execution: { ...execution, steps } };
  if (isOver(request)) return { request };
  return { request, learned: execution.steps.map((step) => step.learned ?? null) };
}

export function withLearned(request: Request, all: Learned | undefined): Request {
  const { execution } = request;
  if (all === undefined || execution === null) return request;

  const steps = execution.steps.map((step, position) => {
    const learned = all[position] ?? null;
    return learned === null ? step : { ...step, learned };
  });
  return { ...request, execution: { ...execution, steps } };
}

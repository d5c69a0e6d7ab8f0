// Computes a container's request and limit of one resource from its past use.
// The percentile and the margins are those of Robusta's KRR (github.com/robusta-dev/krr, strategy “simple”).

import type { ComputeResource, UseFigures } from "../../../core/ports/container-use.ts";

/** In cores or bytes; 0 where there is none. */
export interface Values {
  readonly requests: number;
  readonly limits: number;
}

export interface Allowance {
  /** Whether the history is long enough for that. A kill raises the memory in any case. */
  readonly mayRaise: boolean;
  readonly mayLower: boolean;
  /** No value is lowered below this, nor raised to less. */
  readonly min: number;
}

const mebibyte = 2 ** 20;
const memoryMargin = 1.15;
const killMargin = 1.25;
const throttleMargin = 1.5;
/** As in kubernetes-mixin's CPUThrottlingHigh. */
const maxThrottled = 0.25;
const nearLimit = 0.9;

/** `steps`: up to each amount, values are multiples of its step. `min`: a start needs more than an idle container. */
const scales = {
  cpu: {
    min: 0.01,
    minDifference: 0.05,
    steps: [
      [0.2, 0.01],
      [1, 0.05],
      [Number.POSITIVE_INFINITY, 0.1],
    ],
  },
  memory: {
    min: 64 * mebibyte,
    minDifference: 32 * mebibyte,
    steps: [
      [256 * mebibyte, 16 * mebibyte],
      [1_024 * mebibyte, 32 * mebibyte],
      [4_096 * mebibyte, 128 * mebibyte],
      [Number.POSITIVE_INFINITY, 256 * mebibyte],
    ],
  },
} as const;
/** Each correction restarts the pods, so it must be worth that. Too little does more harm than too much. */
const minRaise = 1.1;
const maxLowered = 0.75;
const epsilon = 1e-9;

function roundUp(resource: ComputeResource, amount: number): number {
  const [, step = 1] = scales[resource].steps.find(([upTo]) => amount <= upTo) ?? [];
  return Number((Math.max(1, Math.ceil(amount / step - epsilon)) * step).toFixed(3));
}

/** Returns the present request where the difference is small. */
function recommendRequest(resource: ComputeResource, present: Values, need: number, allowed: Allowance): number {
  const { min, minDifference } = scales[resource];
  const [request, ceiling] = [present.requests, present.limits || Number.POSITIVE_INFINITY];
  const needed = Math.min(need, ceiling);
  const isTooLow = request === 0 || (needed >= request * minRaise && needed - request >= minDifference - epsilon);
  if (isTooLow) return allowed.mayRaise ? Math.min(roundUp(resource, Math.max(need, allowed.min)), ceiling) : request;
  const lowered = roundUp(resource, Math.max(need, min, allowed.min));
  const isTooHigh = lowered <= request * maxLowered + epsilon && request - lowered >= minDifference - epsilon;
  return isTooHigh && allowed.mayLower ? lowered : request;
}

/** A kill at a lower limit is over, and so is one at a limit that has been removed. */
export const isKilled = ({ limits }: Values, { killedAt }: UseFigures): boolean =>
  killedAt !== undefined && (limits === 0 ? killedAt === 0 : killedAt >= limits);

/** A limit that equals the request moves with it. Any other is only raised, and none is added. */
export function recommendMemory(present: Values, use: UseFigures, allowance: Allowance): Values {
  const { memoryPeak = 0, killedAt } = use;
  // A kill cuts the peak off, and the last rise before it is rarely scraped.
  const need = Math.max(memoryPeak * memoryMargin, killedAt === undefined ? 0 : (killedAt || memoryPeak) * killMargin);
  if (need === 0) return present;
  const mayRaise = allowance.mayRaise || isKilled(present, use);
  const allowed = { ...allowance, mayRaise, mayLower: allowance.mayLower && killedAt === undefined };
  const isLimitLow = mayRaise && present.limits > 0 && need >= present.limits * minRaise;
  const limits = isLimitLow ? roundUp("memory", Math.max(need, allowed.min)) : present.limits;
  const areEqual = present.limits > 0 && present.requests === present.limits;
  if (areEqual && isLimitLow) return { requests: limits, limits };
  const requests = recommendRequest("memory", { ...present, limits }, need, allowed);
  return { requests, limits: areEqual ? requests : limits };
}

export const isThrottled = ({ limits }: Values, { throttled = 0, cpu }: UseFigures): boolean =>
  limits > 0 && cpu !== undefined && (throttled > maxThrottled || cpu >= limits * nearLimit);

/** A limit is only raised. While it throttles, the use is less than the need, so the request is not lowered. */
export function recommendCpu(present: Values, use: UseFigures, allowance: Allowance): Values {
  if (use.cpu === undefined) return present;
  const isLimitLow = isThrottled(present, use);
  const limits =
    isLimitLow && allowance.mayRaise
      ? roundUp("cpu", Math.max(present.limits, use.cpu) * throttleMargin)
      : present.limits;
  const allowed = { ...allowance, mayLower: allowance.mayLower && !isLimitLow };
  return { requests: recommendRequest("cpu", { ...present, limits }, use.cpu, allowed), limits };
}

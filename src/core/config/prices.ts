// Computes and formats the cost of requested CPU, memory and GPUs from the configured prices.
import { plural } from "../text/plural.ts";

/** Prices per hour. */
export interface Prices {
  readonly currency: string;
  readonly cpuHour: number;
  readonly memoryGiBHour: number;
  /** It is null if the price list has no price for GPUs. */
  readonly gpuHour: number | null;
}

/** Returns a cluster's prices, or null if the configuration has no price list. */
export type PriceList = (cluster: string) => Prices | null;

export interface RequestedResources {
  readonly cores: number;
  readonly memoryBytes: number;
  readonly gpus: number;
}

const toGibibytes = (bytes: number): number => bytes / 2 ** 30;
const formatShort = (value: number): string => String(Number(value.toFixed(2)));

export function costPerHour({ cores, memoryBytes, gpus }: RequestedResources, prices: Prices): number {
  return cores * prices.cpuHour + toGibibytes(memoryBytes) * prices.memoryGiBHour + gpus * (prices.gpuHour ?? 0);
}

/** Explains `costPerHour`, as in `4 cores × 0.04 + 16 GiB × 0.005`. It names GPUs that have no price. */
export function costFormula({ cores, memoryBytes, gpus }: RequestedResources, prices: Prices): string {
  const counted = (count: number, unit: string): string => `${formatShort(count)} ${plural(count, unit)}`;
  const sum = `${counted(cores, "core")} × ${prices.cpuHour} + ${formatShort(toGibibytes(memoryBytes))} GiB × ${prices.memoryGiBHour}`;
  if (gpus === 0) return sum;
  if (prices.gpuHour === null) return `${sum}, without ${counted(gpus, "GPU")}: prices.gpuHour is not set`;
  return `${sum} + ${counted(gpus, "GPU")} × ${prices.gpuHour}`;
}

/** Formats an amount as `1,250.00 EUR`. A cost above zero is never shown as free. */
export function formatMoney(amount: number, { currency }: Pick<Prices, "currency">): string {
  if (amount > 0 && amount < 0.005) return `less than 0.01 ${currency}`;
  return `${amount.toLocaleString("en-US", { minimumFractionDigits: 2, maximumFractionDigits: 2 })} ${currency}`;
}

/** 365 × 24 / 12, as cloud price lists count it. */
const monthHours = 730;

export interface Cost {
  readonly hour: string;
  readonly month: string;
  readonly formula: string;
}

/** Returns the cost of one size, or of the sizes before and after. Returns a sentence if it is unknown. */
export function costOfPods(pod: RequestedResources, sizes: readonly number[], prices: Prices | null): Cost | string {
  if (prices === null) return "The cost is unknown: the bot's configuration has no prices.";
  if (pod.cores + pod.memoryBytes + pod.gpus === 0)
    return "The cost is unknown: its pods request no CPU and no memory.";
  const podCost = costPerHour(pod, prices);
  const costFor = (hours: number) => sizes.map((size) => formatMoney(size * podCost * hours, prices)).join(" → ");
  return {
    hour: `Cost per hour: ${costFor(1)}`,
    month: `Per month (${monthHours} hours): ${costFor(monthHours)}`,
    formula: `Formula: pods × (${costFormula(pod, prices)}) ${prices.currency} per hour`,
  };
}

/** Formats the cost for a card. A step of a schedule or a runbook is seldom meant to stay for a month. */
export function costLines(cost: Cost | string, { isAhead }: { readonly isAhead?: true }): readonly string[] {
  if (typeof cost === "string") return [cost];
  return isAhead === true ? [cost.hour, cost.formula] : [cost.hour, cost.month, cost.formula];
}

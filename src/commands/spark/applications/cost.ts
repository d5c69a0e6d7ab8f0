// Estimates the cost of a Spark run from its pods' resource requests, and formats the formula.
import {
  costFormula,
  costPerHour,
  formatMoney,
  type Prices,
  type RequestedResources,
} from "../../../core/config/prices.ts";
import type { RunSize } from "../../../kubernetes/spark/size.ts";

function requestedResources({ driver, executor }: RunSize, count: number): RequestedResources {
  return {
    cores: driver.requestedCores + count * executor.requestedCores,
    memoryBytes: (driver.request + count * executor.request) * 2 ** 20,
    gpus: driver.gpus + count * executor.gpus,
  };
}

/** Formats a cost such as `0.30 EUR`. With dynamic allocation it is a range, because executor lifetimes are not recorded. */
export function formatRunCost(size: RunSize, prices: Prices, hours = 1): string {
  const { min, max } = size.executors;
  const costOf = (count: number) => formatMoney(costPerHour(requestedResources(size, count), prices) * hours, prices);
  if (max === null) return `at least ${costOf(min)}`;
  return costOf(min) === costOf(max) ? costOf(min) : `${costOf(min)} to ${costOf(max)}`;
}

/** Formats the hourly cost as a whole sentence. */
export function formatHourlyCost(size: RunSize, prices: Prices | null): string {
  if (prices === null) return "No cost is shown: the configuration has no section prices.";
  const { min, max, isDynamic } = size.executors;
  const count = max ?? min;
  const formula = costFormula(requestedResources(size, count), prices);
  return `An hour costs ${formatRunCost(size, prices)}${isDynamic ? `. With ${count} executors` : ""}: ${formula}.`;
}

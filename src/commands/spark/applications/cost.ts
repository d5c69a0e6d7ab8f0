// Estimates the cost of a Spark run from its pods' resource requests, and formats the formula.
import { costFormula, costPerHour, formatMoney, type Prices, type Requested } from "../../../core/config/prices.ts";
import type { RunSize } from "../../../kubernetes/spark/size.ts";

function requested({ driver, executor }: RunSize, count: number): Requested {
  return {
    cores: driver.requestedCores + count * executor.requestedCores,
    memoryBytes: (driver.request + count * executor.request) * 2 ** 20,
    gpus: driver.gpus + count * executor.gpus,
  };
}

/** `0.30 EUR`. Under dynamic allocation a range: nothing records how long each executor lived. */
export function costOf(size: RunSize, prices: Prices, hours = 1): string {
  const { least, most } = size.executors;
  const at = (count: number) => formatMoney(costPerHour(requested(size, count), prices) * hours, prices);
  if (most === null) return `at least ${at(least)}`;
  return at(least) === at(most) ? at(least) : `${at(least)} to ${at(most)}`;
}

/** Formats the hourly cost as a whole sentence. */
export function hourlyCost(size: RunSize, prices: Prices | null): string {
  if (prices === null) return "No cost is shown: the configuration has no section prices.";
  const { least, most, isDynamic } = size.executors;
  const count = most ?? least;
  const formula = costFormula(requested(size, count), prices);
  return `An hour costs ${costOf(size, prices)}${isDynamic ? `. With ${count} executors` : ""}: ${formula}.`;
}

// Formats a metric value with three significant digits and its unit.

/** A `share` of 1 and a `percent` of 100 are both written as 100 %. */
export type Unit = "bytes" | "seconds" | "share" | "percent" | "";

/**
 * Reads the unit from a metric's name; "" if a function removed the name. Source: prometheus.io/docs/practices/naming,
 * “Base units”.
 */
export function metricUnit(metric: string): Unit {
  // A recording rule names its operations last: `job:request_failures:ratio_rate5m`.
  if (/_ratio$|:ratio(?:_\w+)?$/.test(metric)) return "share";
  const unit = /_(bytes|seconds|percent)$/.exec(metric)?.[1];
  return unit === "percent" || unit === "bytes" || unit === "seconds" ? unit : "";
}

const units = [
  [1e15, "P"],
  [1e12, "T"],
  [1e9, "G"],
  [1e6, "M"],
  [1e3, "k"],
] as const;
const kibi = 1_024;
const byteUnits = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"] as const;

export function valueText(value: number, unit: Unit): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
  if (unit === "bytes") return formatBytes(value);
  if (unit === "share") return `${formatDigits(value * 100)} %`;
  if (unit === "percent") return `${formatDigits(value)} %`;
  if (unit === "seconds")
    return value !== 0 && Math.abs(value) < 1 ? `${formatDigits(value * 1_000)} ms` : `${formatDigits(value)} s`;
  // Short counts are shown unchanged.
  if (Number.isInteger(value) && Math.abs(value) < 100_000) return String(value);
  const [size, prefix] = units.find(([min]) => Math.abs(value) >= min) ?? [1, ""];
  return `${formatDigits(value / size)}${prefix}`;
}

function formatBytes(value: number): string {
  const power = Math.min(byteUnits.length - 1, Math.floor(Math.log(Math.max(1, Math.abs(value))) / Math.log(kibi)));
  return `${formatDigits(value / kibi ** power)} ${byteUnits[power]}`;
}

function formatDigits(value: number): string {
  const text = Math.abs(value) >= 100 ? value.toFixed(0) : value.toPrecision(3);
  return text.includes("e") ? text : String(Number(text));
}

// Infers the unit of a PromQL query from the names of its metrics: of a ratio, or if its functions preserve it.
import { metricUnit, type Unit } from "../../core/text/value-text.ts";

const ignoredParts = [
  /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`/gs,
  /\{[^}]*\}|\[[^\]]*\]|\b(?:by|without|on|ignoring|group_left|group_right)\s*\([^)]*\)/gi,
];
const keepsUnit =
  /^(sum|min|max|avg|topk|bottomk|quantile|abs|sort|sort_desc|clamp_min|clamp_max|(sum|min|max|avg|last|quantile)_over_time)$/;
const bucketFunctions = /^(histogram_quantile|rate|increase|irate)$/;
const keyword = /^(and|or|unless|offset|bool|start|end|group_left|group_right)$/i;

const timesHundred = /(?<![\w.])100\s*\*|\*\s*100(?![\w.])/;
/** `or 0 * all` stands in for a count of failures that has no series. */
const timesZero = /(?<![\w.])0\s*\*/g;

export function unitOfQuery(query: string): Unit {
  const bare = ignoredParts.reduce((left, pattern) => left.replaceAll(pattern, ""), query);
  const unit = unscaledUnit(bare.replace(timesHundred, "").replaceAll(timesZero, ""));
  if (!timesHundred.test(bare)) return unit;
  return unit === "share" ? "percent" : "";
}

function unscaledUnit(bare: string): Unit {
  const [part = "", whole, ...more] = bare.split("/");
  if (/[*%^]/.test(bare) || more.length > 0) return "";
  // The part after `and` or `unless` only filters when the ratio has a value.
  if (whole !== undefined) return isShare(part, whole.split(/\b(?:and|unless)\b/i)[0] ?? "") ? "share" : "";
  const calls = functionCalls(bare);
  const isQuantile = calls.includes("histogram_quantile");
  if (!calls.every((name) => keepsUnit.test(name) || (isQuantile && bucketFunctions.test(name)))) return "";
  const units = new Set(metricNames(bare).map((name) => metricUnit(isQuantile ? name.replace(/_bucket$/, "") : name)));
  const [unit = ""] = units;
  return units.size === 1 ? unit : "";
}

const functionCalls = (bare: string): readonly string[] =>
  [...bare.matchAll(/([a-zA-Z_:][\w:]*)\s*\(/g)].map(([, name = ""]) => name).filter((name) => !keyword.test(name));

const metricNames = (bare: string): readonly string[] =>
  [...bare.matchAll(/(?<![\w:.])[a-zA-Z_:][\w:]*(?![\w:]|\s*\()/g)]
    .map(([name]) => name)
    .filter((name) => !keyword.test(name));

const outcome = /err|fail|success|hit|miss|throttl|drop|reject|timeout/;
const capacity = /limit|resource_requests|capacity|quota|allocatable|(?:^|_)max(?:_|$)/;
const measuredQuantity = (metric: string): string | undefined =>
  /bytes|seconds|replicas|inodes/.exec(metric.replace(/^.*_(?:bucket|count)$/, ""))?.[0];

/** Whether both sides measure the same thing. A mean, such as seconds per request, is not a share. */
function isShare(part: string, whole: string): boolean {
  const [[numerator], denominators] = [metricNames(part), metricNames(whole)];
  const [first] = denominators;
  if (numerator === undefined || first === undefined) return false;
  const isCount = (side: string): boolean => functionCalls(side).some((name) => name.startsWith("count"));
  if (isCount(part) || isCount(whole)) return isCount(part) && isCount(whole);
  if (denominators.includes(numerator) || first === numerator.replace(/_bucket$/, "_count") || capacity.test(first))
    return true;
  return (
    measuredQuantity(numerator) === measuredQuantity(first) &&
    (measuredQuantity(numerator) !== undefined || outcome.test(numerator))
  );
}

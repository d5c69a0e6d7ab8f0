// Infers the unit of a PromQL query from the names of its metrics, if its functions preserve it.
import { type Unit, unitOf } from "../../core/text/value-text.ts";

const aside = [
  /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`/gs,
  /\{[^}]*\}|\[[^\]]*\]|\b(?:by|without|on|ignoring|group_left|group_right)\s*\([^)]*\)/gi,
];
const keeping =
  /^(sum|min|max|avg|topk|bottomk|quantile|abs|sort|sort_desc|clamp_min|clamp_max|(sum|min|max|avg|last|quantile)_over_time)$/;
const ofBuckets = /^(histogram_quantile|rate|increase|irate)$/;
const keyword = /^(and|or|unless|offset|bool|start|end)$/i;

export function unitOfQuery(query: string): Unit {
  const bare = aside.reduce((left, pattern) => left.replaceAll(pattern, ""), query);
  if (/[*/%^]/.test(bare)) return "";
  const calls = [...bare.matchAll(/([a-zA-Z_:][\w:]*)\s*\(/g)].map(([, name = ""]) => name);
  const isQuantile = calls.includes("histogram_quantile");
  if (!calls.every((name) => keeping.test(name) || keyword.test(name) || (isQuantile && ofBuckets.test(name))))
    return "";
  const metrics = [...bare.matchAll(/(?<![\w:.])[a-zA-Z_:][\w:]*(?![\w:]|\s*\()/g)].map(([name]) => name);
  const units = new Set(
    metrics
      .filter((name) => !keyword.test(name))
      .map((name) => unitOf(isQuantile ? name.replace(/_bucket$/, "") : name)),
  );
  const [unit = ""] = units;
  return units.size === 1 ? unit : "";
}

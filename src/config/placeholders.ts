// Replaces invalid policy rules with placeholders, so that the rest is checked and all errors appear at once.
import { isJsonObject, type Json, listAt, textAt } from "../core/json/json.ts";
import { type Problem, pathText } from "./problem.ts";

/**
 * Replaces each rule that the schema refuses with a harmless one of the same name and index. Returns null if something
 * else is invalid too, because no further check is possible then.
 */
export function withPlaceholders(value: Json, problems: readonly Problem[]): Json | null {
  const faulty = new Set<number>();
  for (const { path } of problems) {
    const [policy, rules, index] = path;
    if (policy !== "policy" || rules !== "rules" || typeof index !== "number") return null;
    faulty.add(index);
  }
  if (!isJsonObject(value) || !isJsonObject(value.policy) || !Array.isArray(value.policy.rules)) return null;
  const repaired = listAt(value.policy, "rules").map((rule, index) =>
    faulty.has(index) ? placeholder(rule, index) : rule,
  );
  return { ...value, policy: { ...value.policy, rules: repaired } };
}

/** Returns the problems that are not about a replaced rule. */
export function problemsOutsidePlaceholders(
  problems: readonly Problem[],
  setAside: readonly Problem[],
): readonly Problem[] {
  const places = new Set(setAside.map(({ path }) => pathText(path.slice(0, 3))));
  return problems.filter(({ path }) => !places.has(pathText(path.slice(0, 3))));
}

const namePattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/;

function placeholder(rule: Json, index: number): Json {
  const given = textAt(rule, "name");
  return { name: namePattern.test(given) ? given : `unnamed-${index + 1}`, allow: true };
}

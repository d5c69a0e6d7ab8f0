// Evaluates the label matchers of a PromQL selector, for the fake Prometheus.
import { matchOf } from "./pattern.ts";

/** `words`: label, operator and quoted value, one after the other. */
export function matches(labels: Readonly<Record<string, string>>, words: readonly string[]): boolean {
  for (let at = 0; at < words.length; at += 3) {
    const [label = "", how = "", value = '""'] = words.slice(at, at + 3);
    if (!fits(labels[label] ?? "", how, value.slice(1, -1).replaceAll(/\\(.)/gs, "$1"))) return false;
  }
  return true;
}

function fits(given: string, how: string, value: string): boolean {
  const isLike = how.endsWith("~") ? matchOf(value, given) !== null : given === value;
  return how.startsWith("!") !== isLike;
}

// Reads and patches the backend weights of Gateway API HTTPRoutes and Istio VirtualServices.
// In both, a backend's share is its weight divided by the sum of its rule.

import { type Json, type JsonObject, listAt, mapAt, numberAt, textAt } from "../core/json/json.ts";
import type { Split } from "../core/records/canary.ts";

export const routeResources = [
  { resource: "httproutes", group: "gateway.networking.k8s.io" },
  { resource: "virtualservices", group: "networking.istio.io" },
] as const;
export const routeKinds = routeResources.map(({ resource, group }) => `${resource}.${group}`);

export interface Backend {
  /** `host`, or `host/subset`. */
  readonly id: string;
  readonly host: string;
  readonly subset: string;
  readonly weight: number;
}

const isIstio = (route: JsonObject): boolean => textAt(route, "kind") === "VirtualService";
const backendsKey = (route: JsonObject): string => (isIstio(route) ? "route" : "backendRefs");
export const rulesPath = (route: JsonObject): readonly string[] => ["spec", isIstio(route) ? "http" : "rules"];
export const routeRules = (route: JsonObject): readonly Json[] => listAt(route, ...rulesPath(route));

export function ruleBackends(route: JsonObject, rule: Json): readonly Backend[] {
  return listAt(rule, backendsKey(route)).map((item, _index, all) => {
    if (!isIstio(route)) {
      const kind = textAt(item, "kind") || "Service";
      const name = [textAt(item, "name"), textAt(item, "namespace")].filter(Boolean).join(".");
      const host = kind === "Service" ? name : `${kind}:${name}`;
      return { id: host, host, subset: "", weight: numberAt(item, 1, "weight") };
    }
    const [host, subset] = [textAt(item, "destination", "host"), textAt(item, "destination", "subset")];
    // Istio sends everything to a single destination, whatever its weight.
    const weight = all.length === 1 ? 100 : numberAt(item, 0, "weight");
    return { id: subset === "" ? host : `${host}/${subset}`, host, subset, weight };
  });
}

export function weightPercent({ weight }: Backend, all: readonly Backend[]): number {
  return weight === 0 ? 0 : (100 * weight) / all.reduce((sum, item) => sum + item.weight, 0);
}

/** A rule with a single backend, such as a preview by header, is not part of a canary. */
export const splitsWith = (backends: readonly Backend[], to: string): boolean =>
  backends.length > 1 && backends.some(({ id }) => id === to);

export function routeSplit(route: JsonObject, to: string): Split {
  return routeRules(route)
    .map((rule) => ruleBackends(route, rule))
    .filter((backends) => splitsWith(backends, to))
    .map((backends) => Object.fromEntries(backends.map(({ id, weight }) => [id, weight])));
}

/** Each rule must have two backends. */
export function splitAt(route: JsonObject, to: string, percent: number): Split {
  return routeSplit(route, to).map((rule) =>
    Object.fromEntries(Object.keys(rule).map((id) => [id, id === to ? percent : 100 - percent])),
  );
}

/** A merge patch replaces a list whole, so it repeats everything else that the rules hold now. */
export function splitPatch(route: JsonObject, to: string, split: Json): Json {
  const left = [...listAt(split)];
  const key = backendsKey(route);
  const rules = routeRules(route).map((rule) => {
    const backends = ruleBackends(route, rule);
    if (!splitsWith(backends, to)) return rule;
    const weights = left.shift();
    const weighted = backends.map(({ id, weight }, index) => ({
      ...mapAt(rule, key, index),
      weight: numberAt(weights, weight, id),
    }));
    return { ...mapAt(rule), [key]: weighted };
  });
  return rulesPath(route).reduceRight<Json>((inner, name) => ({ [name]: inner }), rules);
}

export function splitText(split: Json): string {
  const rules = listAt(split).map((rule) => Object.entries(mapAt(rule)).map(([id, weight]) => `${id} ${weight}`));
  return [...new Set(rules.map((rule) => rule.join(", ")))].join("; ");
}

/** Returns the name of the Service that a host refers to, or null if it is not in this namespace. */
export function serviceOfHost(host: string, namespace: string): string | null {
  const [name = "", hostNamespace = namespace, svc = "svc"] = host.split(".");
  return hostNamespace === namespace && svc === "svc" && /^[a-z0-9-]+$/.test(name) ? name : null;
}

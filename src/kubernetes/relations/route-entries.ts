// Lists what an Ingress or an HTTPRoute routes: each host and path, with the Service behind it.

import { at, type Json, listAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { routeRules, ruleBackends, serviceOfHost } from "../routes.ts";
import { backendsOfPath } from "./route-backends.ts";

export const routeResources = [
  "ingresses.networking.k8s.io",
  "httproutes.gateway.networking.k8s.io",
  "virtualservices.networking.istio.io",
];

export interface RouteEntry {
  /** Empty for every host. */
  readonly host: string;
  readonly path: string;
  /** It also takes the paths below its own. */
  readonly isPrefix: boolean;
  /** null if the backend is no Service of the route's namespace. */
  readonly service: string | null;
  /** Its number or its name; "" if the route leaves it open. */
  readonly port: number | string;
}

export function listRouteEntries(route: KubeObject | null): readonly RouteEntry[] {
  if (route === null) return [];
  return route.kind === "Ingress" ? ingressEntries(route) : weightedEntries(route);
}

function ingressEntries(ingress: KubeObject): readonly RouteEntry[] {
  const toEntries = (
    target: Omit<RouteEntry, "service" | "port">,
    backend: Json | undefined,
  ): readonly RouteEntry[] => {
    const backends = backendsOfPath(ingress, backend);
    if (backends.length === 0) return [{ ...target, service: null, port: "" }];
    return backends.map(({ name, port }) => ({ ...target, service: name, port: toPort(port) }));
  };
  const entries = listAt(ingress, "spec", "rules").flatMap((rule) =>
    listAt(rule, "http", "paths").flatMap((path) => {
      const isPrefix = textAt(path, "pathType") !== "Exact";
      return toEntries(
        { host: textAt(rule, "host"), path: textAt(path, "path") || "/", isPrefix },
        at(path, "backend"),
      );
    }),
  );

  const fallback = at(ingress, "spec", "defaultBackend");
  return fallback === undefined
    ? entries
    : [...entries, ...toEntries({ host: "", path: "/", isPrefix: true }, fallback)];
}

const toPort = (port: Json | undefined): RouteEntry["port"] => (typeof port === "number" ? port : textAt(port));

function weightedEntries(route: KubeObject): readonly RouteEntry[] {
  const named = [...listAt(route, "spec", "hostnames"), ...listAt(route, "spec", "hosts")].map(String);
  const hosts = named.length === 0 ? [""] : named;
  const namespace = textAt(route, "metadata", "namespace");

  return routeRules(route).flatMap((rule) => {
    const services = ruleBackends(route, rule).map(({ host }) => serviceOfHost(host, namespace));
    const targets = hosts.flatMap((host) => listPaths(rule).map((path) => ({ host, ...path })));
    return (services.length === 0 ? [null] : services).flatMap((service) =>
      targets.map((target) => ({ ...target, service, port: "" })),
    );
  });
}

function listPaths(rule: Json): readonly Pick<RouteEntry, "path" | "isPrefix">[] {
  const matches = [...listAt(rule, "matches"), ...listAt(rule, "match")];
  return (matches.length === 0 ? [null] : matches).map((match) => {
    const exact = textAt(match, "uri", "exact");
    const path =
      textAt(match, "path", "value") || exact || textAt(match, "uri", "prefix") || textAt(match, "uri", "regex");
    return { path: path || "/", isPrefix: exact === "" && textAt(match, "path", "type") !== "Exact" };
  });
}

/** Whether a request for the host and path of `wanted` reaches `entry`, if no narrower one takes it. */
export function covers(entry: RouteEntry, wanted: RouteEntry): boolean {
  const isWildcard = entry.host.startsWith("*.") && wanted.host.endsWith(entry.host.slice(1));
  if (entry.host !== "" && entry.host !== "*" && entry.host !== wanted.host && !isWildcard) return false;
  if (entry.path === wanted.path) return true;
  return entry.isPrefix && `${wanted.path}/`.startsWith(entry.path.replace(/\/?$/, "/"));
}

export const formatEntry = ({ host, path }: RouteEntry): string => `${host}${path}`;

// Lists the backends of an Ingress, of a route of the Gateway API, and of a VirtualService.

import { at, type Json, listAt, mapAt, numberAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { serviceOfHost } from "../routes.ts";

export interface RouteBackend {
  /** Anything but "Service" only in the Gateway API. */
  readonly kind: string;
  /** Empty for the core group. */
  readonly group: string;
  readonly namespace: string;
  readonly name: string;
  /** Its number or its name, unless the route leaves it open. */
  readonly port: Json | undefined;
  /** Istio's subset, or "" for none. */
  readonly subset: string;
  /** False with weight 0, and for the backend of a mirror or another filter. */
  readonly answers: boolean;
}

const namespaceOf = (route: KubeObject): string => textAt(route, "metadata", "namespace");

function toBackend(route: KubeObject, name: string, port?: Json): RouteBackend {
  return { kind: "Service", group: "", namespace: namespaceOf(route), name, port, subset: "", answers: true };
}

export function listRouteBackends(route: KubeObject): readonly RouteBackend[] {
  if (route.kind !== "Ingress")
    return ["rules", "http", "tcp", "tls"]
      .flatMap((list) => listAt(route, "spec", list))
      .flatMap((rule) => backendsOfRule(route, rule));

  const paths = listAt(route, "spec", "rules").flatMap((rule) => listAt(rule, "http", "paths"));
  const backends = [at(route, "spec", "defaultBackend"), ...paths.map((path) => at(path, "backend"))];
  return backends.flatMap((backend) => backendsOfPath(route, backend));
}

/** Names of the Services that an Ingress leads to. */
export function ingressServiceNames(ingress: KubeObject): readonly string[] {
  return [...new Set(listRouteBackends({ ...ingress, kind: "Ingress" }).map(({ name }) => name))];
}

/**
 * With the port `use-annotation`, a backend names an action of the AWS Load Balancer Controller, and no Service.
 * The action may forward to several, or to none.
 */
export function backendsOfPath(ingress: KubeObject, backend: Json | undefined): readonly RouteBackend[] {
  const name = textAt(backend, "service", "name");
  const port = at(backend, "service", "port", "number") ?? at(backend, "service", "port", "name");
  if (port !== "use-annotation") return name === "" ? [] : [toBackend(ingress, name, port)];

  const action = textAt(ingress, "metadata", "annotations", `alb.ingress.kubernetes.io/actions.${name}`);
  return [...action.matchAll(/"serviceName"\s*:\s*"([a-z0-9-]+)"/gi)].map(([, to = ""]) => toBackend(ingress, to));
}

function backendsOfRule(route: KubeObject, rule: Json): readonly RouteBackend[] {
  const references = listAt(rule, "backendRefs");
  const filters = [rule, ...references].flatMap((holder) => listAt(holder, "filters"));
  const ofFilters = filters.flatMap((filter) => Object.values(mapAt(filter)).map((one) => at(one, "backendRef")));

  const shares = listAt(rule, "route");
  const mirrors = [at(rule, "mirror"), ...listAt(rule, "mirrors").map((mirror) => at(mirror, "destination"))];
  // Istio sends everything to a single destination, whatever its weight.
  const hasShare = (share: Json): boolean => shares.length === 1 || numberAt(share, 0, "weight") > 0;

  return [
    ...references.map((reference) => ({ ...ofReference(route, reference), answers: at(reference, "weight") !== 0 })),
    ...shares.map((share) => ({ ...ofDestination(route, at(share, "destination")), answers: hasShare(share) })),
    ...ofFilters.map((reference) => ({ ...ofReference(route, reference), answers: false })),
    ...mirrors.map((mirror) => ({ ...ofDestination(route, mirror), answers: false })),
  ].filter(({ name }) => name !== "");
}

function ofReference(route: KubeObject, reference: Json | undefined): RouteBackend {
  return {
    ...toBackend(route, textAt(reference, "name"), at(reference, "port")),
    kind: textAt(reference, "kind") || "Service",
    group: textAt(reference, "group"),
    namespace: textAt(reference, "namespace") || namespaceOf(route),
  };
}

/** For a destination of Istio, or the spec of a DestinationRule. A host outside the cluster gives no name. */
export function ofDestination(referrer: KubeObject, destination: Json | undefined): RouteBackend {
  const host = textAt(destination, "host");
  const [, namespace = namespaceOf(referrer)] = /^[^.]+\.([^.]+)\.svc\.cluster\.local$/.exec(host) ?? [];
  const backend = toBackend(referrer, serviceOfHost(host, namespace) ?? "", at(destination, "port", "number"));
  return { ...backend, namespace, subset: textAt(destination, "subset") };
}

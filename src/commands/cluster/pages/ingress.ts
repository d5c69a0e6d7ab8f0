// Renders the `describe` summary of an Ingress: its addresses, their services and whether those have endpoints.

import { at, type Json, listAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Part } from "../../../core/messages/message.ts";
import { phoneTable } from "../../../core/messages/phone-table.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { formatReadyEndpoints } from "./endpoints.ts";
import { fieldsPart, listRelated, type RelatedObjects } from "./related.ts";
import { externalAddress } from "./service.ts";

export async function ingressPage(cluster: Cluster, ingress: KubeObject): Promise<readonly Part[]> {
  const namespace = textAt(ingress, "metadata", "namespace");
  return ingressParts(ingress, await listRelated(cluster, "EndpointSlice", { namespace }));
}

/** `slices` are the EndpointSlices of the ingress's namespace. */
function ingressParts(ingress: KubeObject, slices: RelatedObjects): readonly Part[] {
  const defaultBackend = at(ingress, "spec", "defaultBackend");
  const rules = listAt(ingress, "spec", "rules").flatMap((rule) => {
    const host = textAt(rule, "host") || "any host";
    const paths = listAt(rule, "http", "paths");
    return paths.map((path) => [`${host}${textAt(path, "path")}`, ...backendCells(at(path, "backend"), slices)]);
  });
  const rows = [
    ...rules,
    ...(defaultBackend === undefined ? [] : [["everything else", ...backendCells(defaultBackend, slices)]]),
  ];
  const tls = listAt(ingress, "spec", "tls").map((entry) => {
    const hosts = listAt(entry, "hosts").map(String).join(", ") || "all hosts";
    return `${hosts} (secret ${textAt(entry, "secretName") || "of the controller"})`;
  });
  return [
    phoneTable({ columns: ["ADDRESS", "SERVICE", "ENDPOINTS"], rows }, { verdict: ["ENDPOINTS"] }),
    fieldsPart([
      ["TLS", tls.join("; ") || "none"],
      ["Class", textAt(ingress, "spec", "ingressClassName") || "the default"],
      ["External address", externalAddress(ingress) || "not assigned yet"],
    ]),
  ];
}

function backendCells(backend: Json | undefined, slices: RelatedObjects): readonly [string, string] {
  const service = textAt(backend, "service", "name");
  if (service === "") return [`${textAt(backend, "resource", "kind")} ${textAt(backend, "resource", "name")}`, ""];
  const port = at(backend, "service", "port", "number") ?? at(backend, "service", "port", "name") ?? "";
  const serviceSlices = slices?.filter(
    (slice) => textAt(slice, "metadata", "labels", "kubernetes.io/service-name") === service,
  );
  return [`${service}:${String(port)}`, formatReadyEndpoints(serviceSlices ?? null)];
}

// Renders the `describe` summary of EndpointSlices and the older Endpoints: the addresses behind a service.

import { type Json, listAt, numberAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { Part } from "../../../core/messages/message.ts";
import { phoneTable } from "../../../core/messages/phone-table.ts";
import { counted } from "../../../core/text/plural.ts";
import { type Endpoint, listEndpoints } from "../../../kubernetes/endpoints.ts";
import { fieldsPart, type RelatedObjects } from "./related.ts";

function subsetEndpoints(endpoints: KubeObject): readonly Endpoint[] {
  return listAt(endpoints, "subsets").flatMap((subset) =>
    [true, false].flatMap((isReady) =>
      listAt(subset, isReady ? "addresses" : "notReadyAddresses").map((entry) => ({
        address: textAt(entry, "ip"),
        isReady,
        pod: textAt(entry, "targetRef", "name"),
        node: textAt(entry, "nodeName"),
      })),
    ),
  );
}

/** Example: `2 ready, 1 not ready`. */
function readyText(endpoints: readonly Endpoint[]): string {
  const ready = endpoints.filter(({ isReady }) => isReady).length;
  const others = endpoints.length - ready;
  return others === 0 ? `${ready} ready` : `${ready} ready, ${others} not ready`;
}

export function formatReadyEndpoints(slices: RelatedObjects): string {
  return slices === null ? "you can't list EndpointSlices there" : readyText(slices.flatMap(listEndpoints));
}

export function endpointsParts(object: KubeObject): readonly Part[] {
  const isSlice = textAt(object, "kind") === "EndpointSlice";
  const endpoints = isSlice ? listEndpoints(object) : subsetEndpoints(object);
  const ports = isSlice
    ? listAt(object, "ports")
    : listAt(object, "subsets").flatMap((subset) => listAt(subset, "ports"));
  const service = textAt(object, "metadata", "labels", "kubernetes.io/service-name");
  const isAnyReady = endpoints.some(({ isReady }) => isReady);
  return [
    {
      kind: "text",
      icon: isAnyReady ? "ok" : "stop",
      text: [
        endpoints.length === 0 ? "No endpoints" : `${counted(endpoints.length, "endpoint")}: ${readyText(endpoints)}`,
      ],
    },
    fieldsPart([
      ["Service", service],
      ["Ports", [...new Set(ports.map(portText))].join(", ")],
    ]),
    ...endpointRows(endpoints),
  ];
}

/** Endpoints that are not ready come first. */
export function endpointRows(endpoints: readonly Endpoint[]): readonly Part[] {
  if (endpoints.length === 0) return [];
  const rows = endpoints
    .toSorted((a, b) => Number(a.isReady) - Number(b.isReady))
    .map(({ address, isReady, pod, node }) => [address, isReady ? "yes" : "no", pod, node]);
  return [
    phoneTable({ caption: "Endpoints", columns: ["ADDRESS", "READY", "POD", "NODE"], rows }, { verdict: ["READY"] }),
  ];
}

function portText(port: Json): string {
  const name = textAt(port, "name");
  return `${name === "" ? "" : `${name} `}${numberAt(port, 0, "port")}/${textAt(port, "protocol") || "TCP"}`;
}

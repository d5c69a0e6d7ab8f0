// Table columns for networking kinds and quotas, from pkg/printers/internalversion/printers.go.
import { asNumber, asObjects, asString, asStrings, at, type Json } from "./json.ts";
import type { KubeObject } from "./object.ts";
import { age } from "./table-age.ts";

interface Layout {
  readonly columns: readonly string[];
  readonly row: (object: KubeObject, nowMs: number) => readonly Json[];
}

const SHOWN = 3;

function few(all: readonly string[], none: string): string {
  if (all.length === 0) return none;
  const more = all.length > SHOWN ? ` + ${all.length - SHOWN} more...` : "";
  return `${all.slice(0, SHOWN).join(",")}${more}`;
}

const layout = (columns: readonly string[], cells: (object: KubeObject) => readonly Json[]): Layout => ({
  columns: ["Name:string", ...columns, "Age:string"],
  row: (object, nowMs) => [object.metadata.name, ...cells(object), age(object.metadata.creationTimestamp, nowMs)],
});

function addresses(endpoints: KubeObject): readonly string[] {
  return asObjects(endpoints.subsets).flatMap((subset) =>
    asObjects(subset.ports).flatMap((port) =>
      asObjects(subset.addresses).map(({ ip }) => `${asString(ip)}:${asNumber(port.port)}`),
    ),
  );
}

/** `pods: 1/10, requests.cpu: 0/4`; what limits count stands apart. */
function used(quota: KubeObject, isLimit: boolean): string {
  return Object.entries(asStrings(at(quota, "status", "hard")))
    .filter(([resource]) => resource.startsWith("limits.") === isLimit)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([resource, hard]) => `${resource}: ${asString(at(quota, "status", "used", resource), "0")}/${hard}`)
    .join(", ");
}

export const NETWORK_LAYOUTS: Readonly<Record<string, Layout>> = {
  "/endpoints": layout(["Endpoints:string"], (object) => [few(addresses(object), "<none>")]),
  "discovery.k8s.io/endpointslices": layout(["AddressType:string", "Ports:string", "Endpoints:string"], (object) => [
    asString(object.addressType),
    few(
      asObjects(object.ports).map((port) => String(port.port)),
      "<unset>",
    ),
    few(
      asObjects(object.endpoints).map((one) => asString(at(one, "addresses", 0))),
      "<unset>",
    ),
  ]),
  "networking.k8s.io/ingresses": layout(
    ["Class:string", "Hosts:string", "Address:string", "Ports:string"],
    (object) => [
      asString(at(object, "spec", "ingressClassName"), "<none>"),
      few(
        asObjects(at(object, "spec", "rules")).map((rule) => asString(rule.host, "*")),
        "*",
      ),
      asObjects(at(object, "status", "loadBalancer", "ingress"))
        .map((one) => asString(one.ip, asString(one.hostname)))
        .join(","),
      at(object, "spec", "tls") === undefined ? "80" : "80, 443",
    ],
  ),
  "networking.k8s.io/networkpolicies": layout(["Pod-Selector:string"], (object) => [
    Object.entries(asStrings(at(object, "spec", "podSelector", "matchLabels")))
      .map(([key, value]) => `${key}=${value}`)
      .join(",") || "<none>",
  ]),
  "/resourcequotas": layout(["Request:string", "Limit:string"], (object) => [used(object, false), used(object, true)]),
};

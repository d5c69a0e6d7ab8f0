// Describes a Service with its endpoints, in kubectl's words and order.

import { at, type Json, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { metadataName } from "../../../core/kube/object-fields.ts";
import { listRelated } from "../pages/related.ts";
import { externalAddress } from "../pages/service.ts";
import { allFields, field, type Lines, labelsAndAnnotations, pairs } from "./fields.ts";
import type { Readers } from "./may-name.ts";

export async function describeService(service: JsonObject, { cluster }: Readers): Promise<Lines> {
  const slices = await listRelated(cluster, "EndpointSlice", {
    namespace: textAt(service, "metadata", "namespace"),
    labelSelector: `kubernetes.io/service-name=${metadataName(service)}`,
  });
  const { selector, type, clusterIP, clusterIPs, ports, ...others } = mapAt(service, "spec");
  const describePort = (entry: Json): Lines => {
    const { name = "<unset>", port, targetPort, nodePort, protocol } = mapAt(entry);
    const ready = slices?.flatMap((slice) => readyAddresses(slice, textAt(entry, "name")));
    return [
      ...field("Port", `${name}  ${port}/${protocol}`),
      ...field("TargetPort", `${targetPort}/${protocol}`),
      ...field("NodePort", nodePort && `${name}  ${nodePort}/${protocol}`),
      `Endpoints:\t${ready?.join(",") ?? "unknown: they could not be listed"}`,
    ];
  };
  return [
    ...labelsAndAnnotations(service),
    ...field("Selector", pairs(selector).join(",") || "<none>"),
    ...field("Type", type),
    ...field("IP", clusterIP),
    ...field("IPs", listAt(clusterIPs).join(",")),
    ...field(type === "LoadBalancer" ? "LoadBalancer Ingress" : "External IPs", externalAddress(service)),
    ...listAt(ports).flatMap(describePort),
    ...allFields(others),
  ];
}

function readyAddresses(slice: Json, portName: string): Lines {
  const ready = listAt(slice, "endpoints").filter((one) => at(one, "conditions", "ready") !== false);
  return listAt(slice, "ports")
    .filter((port) => textAt(port, "name") === portName)
    .flatMap((port) => ready.map((one) => `${textAt(one, "addresses", 0)}:${at(port, "port")}`));
}

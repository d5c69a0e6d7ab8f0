// Masks the IPs and ports that the API server allocates for a Service, which differ between dry run and write.
import { at, type Json, type JsonObject, listAt, mapAt } from "../core/json/json.ts";

/** Replaces each allocated value with "allocated". A value that one of `given` holds was not allocated, and stays. */
export function withoutAllocated(service: JsonObject | null, given: readonly Json[]): JsonObject | null {
  if (service?.kind !== "Service" || service.apiVersion !== "v1") return service;
  const fixed = given.flatMap((item) => [
    at(item, "spec", "clusterIP"),
    at(item, "spec", "healthCheckNodePort"),
    ...listAt(item, "spec", "clusterIPs"),
    ...listAt(item, "spec", "ports").map((port) => at(port, "nodePort")),
  ]);
  const mask = (value: Json): Json => (value === "None" || fixed.includes(value) ? value : "allocated");
  const maskMap = (map: Json | undefined): JsonObject =>
    Object.fromEntries(
      Object.entries(mapAt(map)).map(([key, value]) => {
        if (key === "ports") return [key, listAt(value).map(maskMap)];
        if (key === "clusterIPs") return [key, listAt(value).map(mask)];
        return [key, ["clusterIP", "healthCheckNodePort", "nodePort"].includes(key) ? mask(value) : value];
      }),
    );
  return { ...service, spec: maskMap(service.spec) };
}

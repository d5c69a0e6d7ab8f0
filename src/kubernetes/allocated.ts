// Masks the values that the API server allocates, which differ between dry run and write.
import { at, isJsonObject, type Json, type JsonObject, listAt, mapAt, textAt } from "../core/json/json.ts";

/** Replaces each allocated value with "allocated". A value that one of `given` holds was not allocated, and stays. */
export function withoutAllocated(object: JsonObject | null, given: readonly Json[]): JsonObject | null {
  if (object?.apiVersion !== "v1") return object;
  if (object.kind === "Service") return withoutAddresses(object, given);
  return object.kind === "Pod" ? withoutTokenName(object, given) : object;
}

function withoutAddresses(service: JsonObject, given: readonly Json[]): JsonObject {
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

/** Source: k8s.io/kubernetes plugin/pkg/admission/serviceaccount. */
const tokenVolumeName = /^kube-api-access-[a-z0-9]{5}$/;

/** Only the name of the volume with the service account's token is random. What it holds and who mounts it stay. */
function withoutTokenName(pod: JsonObject, given: readonly Json[]): JsonObject {
  const volumeNames = (object: Json): readonly string[] =>
    listAt(object, "spec", "volumes").map((volume) => textAt(volume, "name"));
  const fixed = given.flatMap(volumeNames);
  const allocated = volumeNames(pod).find((name) => tokenVolumeName.test(name) && !fixed.includes(name));
  if (allocated === undefined) return pod;

  const mask = (value: Json): Json => {
    if (Array.isArray(value)) return listAt(value).map(mask);
    if (!isJsonObject(value)) return value;
    const masked = Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mask(item)]));
    return value.name === allocated ? { ...masked, name: "kube-api-access-allocated" } : masked;
  };
  return { ...pod, spec: mask(mapAt(pod, "spec")) };
}

// Masks the values that the API server allocates, which differ between dry run and write.
import { at, type Json, type JsonObject, listAt, mapAt, textAt } from "../core/json/json.ts";
import type { FieldPath } from "../core/records/edit.ts";
import { applyEdits } from "./edits.ts";

/**
 * Replaces a Service's allocated values with "allocated", and leaves out a Pod's token volume. A value that one of
 * `given` holds was not allocated, and stays.
 */
export function withoutAllocated(object: JsonObject | null, given: readonly Json[]): JsonObject | null {
  if (object?.apiVersion !== "v1") return object;
  if (object.kind === "Service") return withoutAddresses(object, given);
  return object.kind === "Pod" ? withoutTokenVolume(object, given) : object;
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

/** The volume that each pod gets, under a random name. Source: k8s.io/kubernetes plugin/pkg/admission/serviceaccount. */
function isTokenVolume(volume: Json): boolean {
  const sources = listAt(volume, "projected", "sources");
  const isUsual = (source: Json): boolean =>
    at(source, "secret") === undefined && at(source, "serviceAccountToken", "audience") === undefined;
  return /^kube-api-access-[a-z0-9]{5}$/.test(textAt(volume, "name")) && sources.length > 0 && sources.every(isUsual);
}

/** The pod then reads like a workload's template, whose pods get the volume too. */
function withoutTokenVolume(pod: JsonObject, given: readonly Json[]): JsonObject {
  const fixed = given.flatMap((object) => listAt(object, "spec", "volumes")).map((volume) => at(volume, "name"));
  const token = listAt(pod, "spec", "volumes").find(
    (volume) => isTokenVolume(volume) && !fixed.includes(at(volume, "name")),
  );
  if (token === undefined) return pod;

  const name = textAt(token, "name");
  const mounts = ["initContainers", "containers"].flatMap((list) =>
    listAt(pod, "spec", list).map((_, index): FieldPath => ["spec", list, index, "volumeMounts", { name }]),
  );
  const paths: readonly FieldPath[] = [["spec", "volumes", { name }], ...mounts];
  return applyEdits(
    pod,
    paths.map((path) => ({ path, after: undefined })),
  );
}

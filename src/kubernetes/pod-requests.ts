// Computes a pod's total request of a resource, as the scheduler does.
// Source: kubernetes component-helpers/resource/helpers.go, PodRequests.
import { at, type Json, type JsonObject, listAt } from "../core/json/json.ts";
import { parseQuantity } from "./quantity.ts";

/** Returns the overhead plus the larger of all containers together and the largest init container with the sidecars before it. */
export function podRequestTotal(pod: JsonObject, resource: string): number {
  const amount = (value: Json | undefined): number =>
    typeof value === "string" || typeof value === "number" ? (parseQuantity(String(value)) ?? 0) : 0;
  const requested = (value: Json): number => amount(at(value, "resources", "requests", resource));
  const overhead = amount(at(pod, "spec", "overhead", resource));
  const podLevel = at(pod, "spec", "resources", "requests", resource);
  if (podLevel !== undefined) return amount(podLevel) + overhead;
  let sidecars = 0;
  let starting = 0;
  for (const item of listAt(pod, "spec", "initContainers")) {
    if (at(item, "restartPolicy") === "Always") sidecars += requested(item);
    else starting = Math.max(starting, sidecars + requested(item));
  }
  const running = listAt(pod, "spec", "containers").reduce<number>((sum, item) => sum + requested(item), sidecars);
  return Math.max(running, starting, sidecars) + overhead;
}

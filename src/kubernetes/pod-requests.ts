// Computes a pod's total request of a resource, as the scheduler does.
// Source: kubernetes component-helpers/resource/helpers.go, PodRequests.
import { at, type Json, type JsonObject, listAt } from "../core/json/json.ts";
import { parseQuantity } from "./quantity.ts";

/** Containers together, or the largest init container with the sidecars before it, whichever is more; and the overhead. */
export function podRequestTotal(pod: JsonObject, resource: string): number {
  const amount = (value: Json | undefined): number =>
    typeof value === "string" || typeof value === "number" ? (parseQuantity(String(value)) ?? 0) : 0;
  const requested = (value: Json): number => amount(at(value, "resources", "requests", resource));
  const overhead = amount(at(pod, "spec", "overhead", resource));
  const ofPod = at(pod, "spec", "resources", "requests", resource);
  if (ofPod !== undefined) return amount(ofPod) + overhead;
  let sidecars = 0;
  let starting = 0;
  for (const one of listAt(pod, "spec", "initContainers")) {
    if (at(one, "restartPolicy") === "Always") sidecars += requested(one);
    else starting = Math.max(starting, sidecars + requested(one));
  }
  const running = listAt(pod, "spec", "containers").reduce<number>((sum, one) => sum + requested(one), sidecars);
  return Math.max(running, starting, sidecars) + overhead;
}

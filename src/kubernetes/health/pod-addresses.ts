// Lists the addresses by which a server can tell that a connection comes from one pod.
import { at, listAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";

/** A pod on its node's network shares its address, and one that has ended has given it up. */
export function podAddresses(pod: KubeObject): readonly string[] {
  if (at(pod, "spec", "hostNetwork") === true || textAt(pod, "status", "phase") !== "Running") return [];
  const all = [textAt(pod, "status", "podIP"), ...listAt(pod, "status", "podIPs").map((item) => textAt(item, "ip"))];
  return all.filter((address) => address !== "");
}

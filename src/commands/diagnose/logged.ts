// Reads the last log lines of a pod's containers, and recognizes DNS errors in them.
import type { KubeObject } from "../../core/kube/kube.ts";
import { containersOf } from "./containers.ts";
import type { World } from "./world.ts";

export const linesOf = (world: World, pod: KubeObject): readonly string[] =>
  containersOf(pod).flatMap(({ name }) => world.log(pod, name).split(/\r?\n/));

/** Error messages of failed DNS lookups. */
export const unresolved =
  /no such host|ENOTFOUND|EAI_AGAIN|NXDOMAIN|Name or service not known|Temporary failure in name resolution|server misbehaving|UnknownHostException|could not resolve|getaddrinfo/i;

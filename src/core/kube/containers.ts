// Lists the containers of a pod spec, and their statuses in a pod.
import { type Json, listAt } from "../json/json.ts";

const listsByOrder = {
  "init-first": ["initContainers", "containers"],
  "app-first": ["containers", "initContainers"],
  all: ["containers", "initContainers", "ephemeralContainers"],
} as const;

/** `init-first` is the order in which containers start. Only `all` includes ephemeral containers, which come last. */
type Order = keyof typeof listsByOrder;

const statusLists = {
  containers: "containerStatuses",
  initContainers: "initContainerStatuses",
  ephemeralContainers: "ephemeralContainerStatuses",
} as const;

export function listContainers(podSpec: Json | undefined, order: Order): readonly Json[] {
  return listsByOrder[order].flatMap((list) => listAt(podSpec, list));
}

/** Each container with the name of its list, for a caller that builds a path to it. */
export function containerEntries<O extends Order>(
  podSpec: Json | undefined,
  order: O,
): readonly { readonly list: (typeof listsByOrder)[O][number]; readonly container: Json }[] {
  const lists: readonly (typeof listsByOrder)[O][number][] = listsByOrder[order];
  return lists.flatMap((list) => listAt(podSpec, list).map((container) => ({ list, container })));
}

export function containerStatuses(pod: Json | undefined, order: Order): readonly Json[] {
  return listsByOrder[order].flatMap((list) => listAt(pod, "status", statusLists[list]));
}

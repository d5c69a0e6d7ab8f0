// Reads the child apps that a GitOps app deploys, to any depth, with the person's own rights.

import { mapConcurrently } from "../../core/async/map-concurrently.ts";
import type { JsonObject } from "../../core/json/json.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { type ChildName, type Children, childAppNames, type Destinations, destinationKey } from "../gitops/deployed.ts";
import { isRemote } from "../gitops/inventory.ts";
import { confirmDestinations } from "./destinations.ts";
import type { Live } from "./live.ts";
import { readIfPossible } from "./owners.ts";

/** Children beyond this limit count as unread. */
const maxChildren = 1_000;
const concurrency = 8;

const childKey = ({ kind, namespace, name }: ChildName): string => `${kind} ${namespace}/${name}`;

export async function readChildren(clusters: Clusters, { object, ref }: Live): Promise<Children> {
  // Each app is read once, so an app that lists itself or its parent ends the walk.
  const seen = new Set([childKey({ ...ref, group: ref.kind.group, kind: ref.kind.kind })]);
  const isNew = (child: ChildName): boolean => !seen.has(childKey(child)) && seen.add(childKey(child)).size > 0;
  const apps: JsonObject[] = [];
  const unread: string[] = [];
  let destinations: Destinations = new Map();
  const isElsewhere = (app: JsonObject): boolean =>
    isRemote(app) && destinations.get(destinationKey(app))?.cluster !== ref.cluster;
  for (let parents = [object]; parents.length > 0; apps.push(...parents)) {
    const unconfirmed = parents.filter((app) => isRemote(app) && !destinations.has(destinationKey(app)));
    destinations = new Map([...destinations, ...(await confirmDestinations(clusters, ref.cluster, unconfirmed))]);
    // A remote app's children are in another cluster. An app of the same name here is not one of them.
    unread.push(...parents.filter(isElsewhere).flatMap(childAppNames).map(childKey));
    const names = parents
      .filter((app) => !isElsewhere(app))
      .flatMap(childAppNames)
      .filter(isNew);
    const found = await mapConcurrently(names.slice(0, maxChildren - apps.length), concurrency, (child) =>
      readIfPossible(clusters.get(ref.cluster), child),
    );
    unread.push(...names.filter((_, index) => !found[index]).map(childKey));
    parents = found.flatMap((app) => (app === null ? [] : [app.object]));
  }
  return { apps, unread, destinations };
}

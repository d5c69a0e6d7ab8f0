// Gathers what surrounds workloads: their services, policies and events, and their owners.
import { listAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { isCustomApi } from "../custom.ts";
import { nameOf, objectKey } from "../named.ts";
import { type FactKind, type Gathering, isFactKind } from "./gathering.ts";

const around = [
  "Service",
  "EndpointSlice",
  "Ingress",
  "HorizontalPodAutoscaler",
  "PodDisruptionBudget",
  "ResourceQuota",
  "NetworkPolicy",
] as const satisfies readonly FactKind[];

/** A restart by the kubelet is a normal event, and says why. */
const events = ["type=Warning", "reason=Killing"];

/** Covers the whole cluster if `namespace` is null. */
export async function gatherSurroundings(gathering: Gathering, namespace: string | null): Promise<void> {
  await Promise.all([
    ...around.map((kind) => gathering.list({ kind, namespace })),
    ...events
      .filter((fieldSelector) => !gathering.isListed("Event", namespace, fieldSelector))
      .map((fieldSelector) => gathering.list({ kind: "Event", namespace, fieldSelector })),
  ]);
}

const maxOwners = 40;

/** Reads the owners of the objects, and theirs, custom resources among them. */
export async function gatherOwners(gathering: Gathering, objects: readonly KubeObject[]): Promise<void> {
  const owners = objects.flatMap((object) =>
    listAt(object, "metadata", "ownerReferences").map((one) => ({
      apiVersion: textAt(one, "apiVersion"),
      kind: textAt(one, "kind"),
      name: textAt(one, "name"),
      namespace: textAt(one, "kind") === "Node" ? "" : nameOf(object).namespace,
    })),
  );
  const unknown = new Map(owners.filter((owner) => !gathering.has(owner)).map((owner) => [objectKey(owner), owner]));
  const read = await Promise.all(
    gathering.atMost(maxOwners, "owners", [...unknown.values()]).map(async ({ apiVersion, kind, namespace, name }) => {
      if (!isCustomApi(apiVersion)) return isFactKind(kind) ? gathering.read({ kind, namespace, name }) : null;
      const served = (await gathering.kinds()).find(
        (one) => one.kind === kind && apiVersion.startsWith(`${one.group}/`),
      );
      return served === undefined ? null : gathering.readCustom(served, namespace, name);
    }),
  );
  // Owners that name each other must not be followed for ever.
  const found = read.filter((one) => one !== null).filter((one) => unknown.has(objectKey(nameOf(one))));
  if (found.length > 0) await gatherOwners(gathering, found);
}

// Keeps a copy of each application's objects by watching them, and gives each new claim a volume.
import { at, type JsonObject, mapAt, textAt } from "../../../src/core/json/json.ts";
import type { Api } from "./api.ts";
import { collectionOf, kindOf, kinds, nameOf, type State, uidOf } from "./objects.ts";

export interface Mirror {
  stateOf(application: string): State;
  /** Grows with each change of one of its objects. */
  versionOf(application: string): number;
  /** Why the copy can't be trusted, if so. */
  fault(): string | undefined;
}

/** An application is a namespace, and the nodes that are named after it, with their leases. */
function applicationOf(object: JsonObject): string {
  if (["Node", "Lease"].includes(kindOf(object))) return nameOf(object).replace(/-[a-z]$/, "");
  return textAt(object, "metadata", "namespace") || nameOf(object);
}

export function startMirror(api: Api): Mirror {
  const applications = new Map<string, { version: number; readonly objects: Map<string, JsonObject> }>();
  let fault: string | undefined;
  const fail = (error: unknown): void => {
    fault ??= String(error);
  };

  const notice = (type: string, object: JsonObject): void => {
    // A node renews its lease all the time.
    if (type === "MODIFIED" && kindOf(object) === "Lease") return;

    const application = applications.get(applicationOf(object)) ?? { version: 0, objects: new Map() };
    applications.set(applicationOf(object), application);
    application.version += 1;

    const { managedFields: _, ...metadata } = mapAt(object, "metadata");
    if (type === "DELETED") application.objects.delete(uidOf(object));
    else application.objects.set(uidOf(object), { ...object, metadata });

    if (type === "ADDED" && kindOf(object) === "PersistentVolumeClaim") provision(api, object).catch(fail);
  };
  for (const kind of Object.keys(kinds)) api.watch(collectionOf(kind), notice).catch(fail);

  return {
    stateOf: (application) => [...(applications.get(application)?.objects.values() ?? [])],
    versionOf: (application) => applications.get(application)?.version ?? 0,
    fault: () => fault,
  };
}

/** The test bed has no CSI driver. The real controller binds the two. */
async function provision(api: Api, claim: JsonObject): Promise<void> {
  const uid = uidOf(claim);
  await api.send("POST", "/api/v1/persistentvolumes", {
    metadata: { name: `pvc-${uid}` },
    spec: {
      accessModes: at(claim, "spec", "accessModes") ?? [],
      volumeMode: textAt(claim, "spec", "volumeMode"),
      capacity: mapAt(claim, "spec", "resources", "requests"),
      claimRef: { namespace: textAt(claim, "metadata", "namespace"), name: nameOf(claim), uid },
      csi: { driver: "csi.example.test", volumeHandle: uid },
    },
  });
}

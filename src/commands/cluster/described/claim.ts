// Describes a PersistentVolumeClaim with the pods that use it, in kubectl's words and order.

import { at, type Json, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { metadataName } from "../../../core/kube/object-fields.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { readPages } from "../get/pages.ts";
import { maxObjects } from "../get/params.ts";
import { allFields, conditions, field, type Lines, labelsAndAnnotations, list } from "./fields.ts";
import { formatLeftOut, keepNameable, type Readers } from "./may-name.ts";

export async function describeClaim(claim: JsonObject, readers: Readers): Promise<Lines> {
  const { storageClassName, volumeName, volumeMode, accessModes, ...others } = mapAt(claim, "spec");
  const isDeleting = textAt(claim, "metadata", "deletionTimestamp") !== "";
  const modes = listAt(accessModes).map((mode) => textAt(mode).replace("Many", "X").replaceAll(/[a-z]/g, ""));
  return [
    ...field("StorageClass", storageClassName),
    ...field("Status", isDeleting ? "Terminating" : at(claim, "status", "phase")),
    ...field("Volume", volumeName),
    ...labelsAndAnnotations(claim),
    ...field("Finalizers", `[${listAt(claim, "metadata", "finalizers").join(" ")}]`),
    ...field("Capacity", at(claim, "status", "capacity", "storage")),
    ...field("Access Modes", modes.join(",")),
    ...field("VolumeMode", volumeMode),
    ...allFields(others),
    ...list("Used By", await readUsedBy(claim, readers)),
    ...conditions(claim, ["type", "status", "lastTransitionTime", "reason", "message"]),
  ];
}

const unknown = "unknown: the pods could not all be listed";
const pageSize = 250;

/** People delete a claim that no pod uses, so a partial list never passes for a whole one. */
export async function readUsedBy(claim: JsonObject, readers: Readers): Promise<Lines> {
  const { cluster } = readers;
  const kind = await cluster.kindOfManifest("v1", "Pod");
  if (isRefusal(kind)) return [unknown];
  const namespace = textAt(claim, "metadata", "namespace");
  const users: JsonObject[] = [];
  let count = 0;
  for await (const page of readPages(cluster, { kind, namespace, limit: pageSize, form: "objects" })) {
    if (isRefusal(page) || count >= maxObjects) return [unknown];
    count += page.rows.length;
    const pods = page.rows.map(({ object = {} }) => object);
    users.push(...pods.filter((pod) => claimsOf(pod).includes(metadataName(claim))));
  }

  const named = await keepNameable(readers, users);
  return [...named.map(metadataName).sort(), ...formatLeftOut(users.length - named.length)];
}

function claimsOf(pod: JsonObject): readonly string[] {
  const claimOf = (volume: Json) =>
    at(volume, "ephemeral") === undefined
      ? textAt(volume, "persistentVolumeClaim", "claimName")
      : `${metadataName(pod)}-${textAt(volume, "name")}`;
  return listAt(pod, "spec", "volumes").map(claimOf);
}

// Gives a StatefulSet's claims the owner that its retention policy asks for. The garbage collector does the rest.
// Source: pkg/controller/statefulset/stateful_set_utils.go, updateClaimOwnerRefForSetAndPod.
import { asObjects, asString, at, equal } from "../json.ts";
import { controllerReference, type KubeObject, keyOf } from "../object.ts";
import { type ControllerContext, change, specOf } from "./context.ts";
import { CLAIMS } from "./resizer.ts";

/** A `surplus` pod is one that the set is about to delete for good. */
export function ownClaims(
  context: ControllerContext,
  set: KubeObject,
  pod: KubeObject,
  fate: "kept" | "surplus",
): void {
  const deletes = (when: string): boolean => at(set, "spec", "persistentVolumeClaimRetentionPolicy", when) === "Delete";
  let owners = deletes("whenDeleted") ? [set] : [];
  if (fate === "surplus" && deletes("whenScaled")) owners = [pod];

  for (const template of asObjects(specOf(set).volumeClaimTemplates)) {
    const name = `${asString(at(template, "metadata", "name"))}-${pod.metadata.name}`;
    const claim = context.registry.storage.get(CLAIMS, { ...keyOf(pod), name });
    if (claim === undefined) continue;

    const present = asObjects(claim.metadata.ownerReferences);
    const others = present.filter(({ uid }) => uid !== set.metadata.uid && uid !== pod.metadata.uid);
    const wanted = [...others, ...owners.map(controllerReference)];
    if (equal([...present], wanted)) continue;

    change(context, CLAIMS, claim, ({ metadata }) => {
      if (wanted.length > 0) metadata.ownerReferences = wanted;
      else delete metadata.ownerReferences;
    });
  }
}

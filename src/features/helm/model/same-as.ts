// Maps a Helm change to the equivalent verbs, such as `scale`, so that Helm can't bypass their policy rules.

import { placesOfChange } from "../../../changes/object-places.ts";
import { at, type Json, numberAt, textAt } from "../../../core/json/json.ts";
import { listContainers } from "../../../core/kube/containers.ts";
import { exactName } from "../../../core/kube/kube.ts";
import type { ReleaseChange, SameAs } from "../../../core/records/helm.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import { fieldDifferences } from "../../../kubernetes/diff.ts";

export function equivalentHelmCommands(
  action: ReleaseChange["action"],
  changed: readonly PreviewedChange[],
  environment: string,
): readonly SameAs[] {
  return changed.flatMap((change) => {
    const places = placesOfChange(change, environment);
    return equivalentVerbs(action, change).map((verb) => ({
      verb,
      args: equivalentArgs(verb, change),
      places,
    }));
  });
}

function equivalentVerbs(
  action: ReleaseChange["action"],
  { operation, object, before, after }: PreviewedChange,
): readonly string[] {
  if (operation === "delete") return ["delete"];
  if (operation === "create") return ["apply"];
  const verbs = fieldDifferences(before, after).map(({ path }) => {
    if (path === "spec.replicas") return "scale";
    if (object.kind.group !== "apps" || !path.startsWith("spec.template.")) return "apply";
    return action === "rollback" ? "rollback" : path.endsWith(".image") ? "set image" : "apply";
  });
  return [...new Set(verbs)];
}

function equivalentArgs(verb: string, { object, before, after }: PreviewedChange): SameAs["args"] {
  if (verb === "apply") return { cluster: object.cluster, namespace: object.namespace ?? "" };
  const target = exactName(object);
  if (verb === "set image")
    return {
      target,
      images: imageArgs(after)
        .filter((image) => !imageArgs(before).includes(image))
        .join(" "),
    };
  return verb === "scale" ? { target, replicas: String(numberAt(after, 1, "spec", "replicas")) } : { target };
}

/** Formats the images as they are typed after `set image`. */
function imageArgs(workload: Json): readonly string[] {
  return listContainers(at(workload, "spec", "template", "spec"), "init-first").map(
    (container) => `${textAt(container, "name")}=${textAt(container, "image")}`,
  );
}

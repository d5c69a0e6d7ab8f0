// Defines a pod spec as the Pod Security Standards check it, and lists its containers.
import { isJsonObject, type JsonObject } from "../../json/json.ts";
import { listContainers } from "../containers.ts";

export interface PodSpec {
  /** Its path in the object, such as `spec.template.spec`. */
  readonly path: readonly (string | number)[];
  readonly spec: JsonObject;
  /** The annotations of the template or the pod. Older security settings are annotations. */
  readonly annotations: JsonObject;
}

export interface Container {
  readonly name: string;
  readonly container: JsonObject;
}

/** Containers, init containers and ephemeral containers. */
export function containersOf({ spec }: PodSpec): readonly Container[] {
  return listContainers(spec, "all")
    .filter(isJsonObject)
    .map((container) => ({ name: typeof container.name === "string" ? container.name : "?", container }));
}

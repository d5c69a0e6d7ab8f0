// Names the pods of a node, and what belongs to them, as far as the requester may read them.

import { hiddenName } from "../../../changes/hidden-change.ts";
import { textAt } from "../../../core/json/json.ts";
import type { KubeObject, ObjectRef } from "../../../core/kube/kube.ts";
import { namespacedName } from "./pods-on-node.ts";

export type IsHidden = (pod: KubeObject) => boolean;

export function podRef(pod: KubeObject, { cluster, kind }: Pick<ObjectRef, "cluster" | "kind">): ObjectRef {
  const read = (field: string): string => textAt(pod, "metadata", field);
  return { cluster, kind, name: read("name"), namespace: read("namespace"), uid: read("uid") };
}

export const podTitle = (pod: KubeObject, isHidden: IsHidden): string =>
  isHidden(pod) ? hiddenName : namespacedName(pod);

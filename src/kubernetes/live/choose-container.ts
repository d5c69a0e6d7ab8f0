// Chooses the container of a pod in which a command runs.

import type { V1Container, V1Pod } from "@kubernetes/client-node";
import { containerStatuses, listContainers } from "../../core/kube/containers.ts";
import { at, type Kube, mapAt, textAt, type WithObject } from "../../core/kube/fields.ts";
import { fullName } from "../../core/kube/kube.ts";
import { type Refusal, refuse, refuseValue, withFixes } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import type { Live } from "./live.ts";

/** Without a name, this is the container that `kubectl exec` would take. */
export function chooseContainer(
  { object, ref }: WithObject<Live, V1Pod>,
  typed: string | undefined,
): Kube<V1Container> | Refusal {
  const all = listContainers(at(object, "spec"), "app-first").map((container) => mapAt(container));
  const named = (name: string) => all.find((container) => container.name === name);
  const usual = textAt(object, "metadata", "annotations", "kubectl.kubernetes.io/default-container");
  const container = typed === undefined ? (named(usual) ?? all[0]) : named(typed);
  if (container === undefined) {
    const names = all.map((item) => textAt(item, "name"));
    const hint = `Its containers: ${names.join(", ")}.`;
    const refusal = refuseValue(typed, `${fullName(ref)} has no container “${typed}”.`, hint);
    const fixes = nearest(typed ?? "", names, 1).map((name) => ({ container: name }));
    return fixes.length === 0 ? refusal : withFixes(fixes, refusal);
  }
  const status = containerStatuses(object, "app-first").find((item) => textAt(item, "name") === container.name);
  if (at(status, "state", "running") !== undefined && textAt(object, "metadata", "deletionTimestamp") === "")
    return container;
  return refuse(
    "no-such-target",
    `The container ${textAt(container, "name")} of ${fullName(ref)} is not running, or is being deleted.`,
    `To see why: \`/ops describe ${fullName(ref)}\``,
  );
}

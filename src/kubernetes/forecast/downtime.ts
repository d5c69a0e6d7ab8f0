// Says when a workload's own controller leaves it without pods, for a while or for good.

import type { V1DaemonSet, V1Deployment } from "@kubernetes/client-node";
import { at, type Kube, textAt } from "../../core/kube/fields.ts";
import { resourceName } from "../../core/kube/kube.ts";
import { counted } from "../../core/text/plural.ts";
import type { Daemons } from "./daemons.ts";
import { type Finding, outage, risk, type Write } from "./finding.ts";
import { countHeld, countUnavailable, replicasOf } from "./replaced-pods.ts";
import { asKnown, type Surroundings } from "./surroundings.ts";

/** For a rollout whose new pods can start. The workload's own strategy asks for the gap, so it is not red. */
export function sayGap(around: Surroundings, write: Write): readonly Finding[] {
  const reason = explainGap(write);
  if (reason === null) return [];

  const says = `No pod of ${around.title(asKnown(write))} is left until new ones are ready: ${reason}.`;
  return [risk(write, { kind: "outage", level: "medium", says })];
}

function explainGap({ object, before, after }: Write): string | null {
  const runsPods = before !== null && after !== null && replicasOf(before) > 0 && replicasOf(after) > 0;
  if (!runsPods || countHeld(after) > 0) return null;

  const allAtOnce = "its strategy lets all go at once";
  const deployment: Kube<V1Deployment> = after;
  const daemonSet: Kube<V1DaemonSet> = after;
  switch (resourceName(object)) {
    case "statefulsets.apps":
      return replicasOf(after) === 1 ? "it has one replica" : null;
    case "deployments.apps":
      if (textAt(deployment, "spec", "strategy", "type") === "Recreate") return "its strategy is Recreate";
      return countUnavailable(after) >= replicasOf(after) ? allAtOnce : null;
    case "daemonsets.apps":
      return at(daemonSet, "spec", "updateStrategy", "rollingUpdate", "maxUnavailable") === "100%" ? allAtOnce : null;
    default:
      return null;
  }
}

/** For a DaemonSet that chooses other nodes. */
export function sayLeavingDaemons(
  around: Surroundings,
  write: Write,
  { leaving, staying }: Daemons,
): readonly Finding[] {
  if (leaving === 0) return [];

  const title = around.title(asKnown(write));
  if (staying === 0)
    return [outage(write, `${title} leaves each node that it runs on, and deletes its ${counted(leaving, "pod")}.`)];

  const says = `${title} leaves ${leaving} of its ${leaving + staying} nodes, and deletes ${counted(leaving, "pod")} there.`;
  return [risk(write, { kind: "scale-down", level: "medium", says })];
}

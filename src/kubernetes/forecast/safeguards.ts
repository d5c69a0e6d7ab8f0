// Finds the probes and limits that a container loses.

import type { V1Container } from "@kubernetes/client-node";
import { at, type KubeValue, mapAt } from "../../core/kube/fields.ts";
import { formatList } from "../../core/text/format-list.ts";
import { listTemplateContainers } from "../template-containers.ts";
import { type Finding, risk, type Write } from "./finding.ts";
import { probes } from "./probes.ts";

type Container = KubeValue<V1Container>;

export function checkSafeguards(write: Write): readonly Finding[] {
  const old = new Map(listTemplateContainers(write.before ?? {}).map(({ name, container }) => [name, container]));

  return listTemplateContainers(write.after ?? {}).flatMap(({ name, container }) => {
    const lost = listLost(old.get(name) ?? null, container);
    const says = `Removes ${lost.join(", and ")} of container ${name}.`;
    return lost.length === 0 ? [] : [risk(write, { kind: "safeguard-removal", level: "medium", says })];
  });
}

function listLost(before: Container, after: Container): readonly string[] {
  const lost: string[] = [];

  const lostProbes = probes.filter(([field]) => at(before, field) !== undefined && at(after, field) === undefined);
  const names = formatList(lostProbes.map(([, word]) => word));
  if (lostProbes.length > 0) lost.push(`the ${names} ${lostProbes.length === 1 ? "probe" : "probes"}`);

  const kept = mapAt(after, "resources", "limits");
  const limits = Object.keys(mapAt(before, "resources", "limits")).filter((key) => !Object.hasOwn(kept, key));
  if (limits.length > 0) lost.push(`the ${formatList(limits)} ${limits.length === 1 ? "limit" : "limits"}`);
  return lost;
}

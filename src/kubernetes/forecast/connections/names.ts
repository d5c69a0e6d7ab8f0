// Names workloads and the connections between them: briefly for a card, and in full for its details.

import { formatList } from "../../../core/text/format-list.ts";
import { counted } from "../../../core/text/plural.ts";
import { formatPort } from "../../network/ports.ts";
import type { Cut } from "./cuts.ts";
import type { Workload } from "./parties.ts";

export interface Naming {
  /** Workloads of other namespaces are written `namespace/name`. */
  readonly home: string;
  isShown(workload: Workload): boolean;
  /** Further names of a list are counted. */
  readonly maxNames: number;
  /** Further groups of connections are counted. */
  readonly maxGroups: number;
}

/** Those of the policy's own namespace come first. Of those that the requester may not read, not even the number is said. */
export function formatWorkloads(all: readonly Workload[], { home, isShown, maxNames }: Naming): string {
  const shown = all.filter(isShown);
  const own = shown.filter(({ namespace }) => namespace === home).map(({ found }) => found.name);
  const foreign = shown.filter(({ namespace }) => namespace !== home);
  const hidden = shown.length < all.length ? [all.length === 1 ? "a hidden workload" : "hidden workloads"] : [];

  const ownNames = own.length <= maxNames ? own.toSorted() : [`${own.length} workloads in ${home}`];
  if (foreign.length <= Math.max(maxNames - ownNames.length, 1)) {
    const foreignNames = foreign.map(({ namespace, found }) => `${namespace}/${found.name}`);
    return formatList([...ownNames, ...foreignNames.toSorted(), ...hidden]);
  }

  const namespaces = [...new Set(foreign.map(({ namespace }) => namespace))].toSorted();
  const where = namespaces.length > 2 ? counted(namespaces.length, "other namespace") : formatList(namespaces);
  return formatList([...ownNames, `${foreign.length} workloads in ${where}`, ...hidden]);
}

/** The pods of one workload rarely call each other, so that counts only if it is configured. */
export const isCounted = ({ from, to, isConfigured }: Cut): boolean => from !== to || isConfigured;

/** "a and b → c and d; a → e on 9090/TCP". Targets that lose the same callers share a group. */
export function formatCuts(cuts: readonly Cut[], naming: Naming): string {
  const groups = groupCuts(cuts);
  const texts = groups.slice(0, naming.maxGroups).map((group) => {
    const listed = new Set(group.map(({ to }) => to)).size === 1 ? group.filter(isCounted) : group;
    const callers = formatWorkloads([...new Set(listed.map(({ from }) => from))], naming);
    const targets = formatWorkloads([...new Set(listed.map(({ to }) => to))], naming);
    const ports = listed[0]?.onlyPorts.map(formatPort) ?? [];
    return `${callers} → ${targets}${ports.length === 0 ? "" : ` on ${formatList(ports)}`}`;
  });

  const left = groups.slice(naming.maxGroups).flat().filter(isCounted).length;
  return [...new Set(texts), ...(left === 0 ? [] : [`${left} more`])].join("; ");
}

/** Groups with a configured connection come first. */
function groupCuts(cuts: readonly Cut[]): readonly (readonly Cut[])[] {
  const portsKey = (cut?: Cut): string => cut?.onlyPorts.map(formatPort).join() ?? "";
  const ids = new Map([...new Set(cuts.map(({ from }) => from))].map((from, index) => [from, index]));
  const keyOf = (some: readonly Cut[]): string =>
    `${portsKey(some[0])} ${some.map(({ from }) => ids.get(from)).toSorted()}`;

  const ofTargets = [...Map.groupBy(cuts, ({ to }) => to).values()]
    .flatMap((some) => [...Map.groupBy(some, portsKey).values()])
    .filter((some) => some.some(isCounted));
  const groups = [...Map.groupBy(ofTargets, keyOf).values()].map((alike) => alike.flat());

  const rank = (group: readonly Cut[]): number => Number(!group.some(({ isConfigured }) => isConfigured));
  return groups.toSorted((a, b) => rank(a) - rank(b));
}

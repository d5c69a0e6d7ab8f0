// Finds the Kubernetes kinds that match a typed name.
// Several groups may have a kind of that name, such as Istio's Gateway and the Gateway API's.

import type { Kind } from "../../core/kube/kube.ts";
import { isBuiltInGroup, isMetricsGroup } from "../../core/policy/built-in-groups.ts";

/**
 * Returns one kind per matching group, in the server's preferred version. Built-in groups come first, and only the
 * first of them counts, as in kubectl: they serve the same objects twice (events, for example).
 */
export function matchingKinds(kinds: readonly Kind[], word: string): readonly Kind[] {
  const matches = onePerGroup(kinds.filter((kind) => matchesKind(kind, word.toLowerCase())));
  const own = matches.find((kind) => isBuiltInGroup(kind.group));
  const others = matches.filter((kind) => !isBuiltInGroup(kind.group));
  return own === undefined ? others : [own, ...others];
}

/** Marks each kind whose name also exists in another group, so that it is always shown with its group. */
export function withNamesakes(kinds: readonly Kind[]): readonly Kind[] {
  const groups = new Map<string, Set<string>>();
  for (const kind of kinds) {
    if (isMetricsGroup(kind.group)) continue;
    const kindGroups = groups.get(kindName(kind)) ?? new Set();
    groups.set(kindName(kind), kindGroups.add(isBuiltInGroup(kind.group) ? "" : kind.group));
  }
  return kinds.map((kind) =>
    !isMetricsGroup(kind.group) && (groups.get(kindName(kind))?.size ?? 0) > 1 ? { ...kind, namesakes: true } : kind,
  );
}

function kindName(kind: Kind): string {
  return kind.singular || kind.kind.toLowerCase();
}

function onePerGroup(kinds: readonly Kind[]): readonly Kind[] {
  return kinds.filter((kind, index) => kinds.findIndex((other) => other.group === kind.group) === index);
}

/** Matches `gateway`, `gateways.mesh.example` or `gateway.v1.mesh.example`. The core group has no name, as in `service.v1`. */
function matchesKind(kind: Kind, word: string): boolean {
  const [name = "", ...rest] = word.split(".");
  const group = rest.join(".").replace(/\.$/, "");
  const groups = kind.group === "" ? ["", kind.version] : ["", kind.group, `${kind.version}.${kind.group}`];
  if (!groups.includes(group)) return false;
  return (
    kind.resource === name ||
    kind.singular === name ||
    kind.kind.toLowerCase() === name ||
    kind.shortNames.includes(name) ||
    // kubectl accepts only `quota`, but people also type the plural.
    (name === "quotas" && kind.group === "" && kind.resource === "resourcequotas")
  );
}

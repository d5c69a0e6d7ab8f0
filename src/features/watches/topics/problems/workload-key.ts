// Names a workload as `shop/Deployment/checkout`, which is also how a diagnosis names the root of a cause.
import type { NamedObject } from "../../../../core/records/diagnosed-cause.ts";

type Workload = Omit<NamedObject, "cluster">;

export const workloadKey = ({ namespace, kind, name }: Workload): string => `${namespace}/${kind}/${name}`;

export function parseWorkloadKey(key: string): Workload {
  const [namespace = "", kind = "", name = ""] = key.split("/");
  return { namespace, kind, name };
}

export function formatTarget(cluster: string, { namespace, kind, name }: Workload): string {
  return `${cluster}:${namespace === "" ? "" : `${namespace}/`}${kind.toLowerCase()}/${name}`;
}

const maxNames = 6;

export function shortName(key: string): string {
  const { namespace, name } = parseWorkloadKey(key);
  return `${namespace}/${name}`;
}

export const formatNameList = (names: readonly string[]): string =>
  `${names.slice(0, maxNames).join(", ")}${names.length > maxNames ? ` and ${names.length - maxNames} more` : ""}`;

// Builds the command that looks for the cause of alerts.
import type { FiredAlert } from "../records/alert.ts";

export function diagnoseCommand(first: FiredAlert, all: readonly FiredAlert[]): string {
  const word = alertWord(first.name);
  return ["diagnose", formatTarget(first, all), word && `--alert ${word}`].filter((part) => part !== "").join(" ");
}

/** An alert's name as one word of a command. The name is untrusted, and Grafana's have spaces. */
export const alertWord = (name: string): string => (name.slice(0, 100).match(/[\p{L}\p{N}_]+/gu) ?? []).join("-");

/** Labels are untrusted, so only a valid Kubernetes name may become part of a command. */
const isName = (text: string): boolean => /^[a-z0-9][a-z0-9.-]{0,252}$/.test(text);

/** The narrowest of workload, node, namespace and cluster that all the alerts are about. */
function formatTarget({ cluster, namespace, workload, object }: FiredAlert, all: readonly FiredAlert[]): string {
  const prefix = cluster === null ? "" : `${cluster}:`;
  if (object?.kind === "Node" && isName(object.name) && all.every((a) => a.object?.name === object.name))
    return `${prefix}node/${object.name}`;
  if (namespace === null || !isName(namespace) || all.some((a) => a.namespace !== namespace)) return prefix;
  return `${prefix}${namespace}/${all.every((a) => a.workload === workload) ? (workload ?? "") : ""}`;
}

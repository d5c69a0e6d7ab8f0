// Turns alerts into diagnosis signals, each with the object that its labels name.

import { type ClusterScope, defaultLabel } from "../../core/config/cluster-scope.ts";
import type { Signal, Signals } from "../../core/ports/signals.ts";
import { firedAlert } from "../../core/records/alert.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Alert, Alertmanager } from "./port.ts";

/**
 * Maps a label to the kind that it names, most specific first. Source: kubernetes-monitoring/kubernetes-mixin, alerts.
 */
const kinds = {
  pod: "Pod",
  deployment: "Deployment",
  statefulset: "StatefulSet",
  daemonset: "DaemonSet",
  job_name: "Job",
  persistentvolumeclaim: "PersistentVolumeClaim",
  horizontalpodautoscaler: "HorizontalPodAutoscaler",
  service: "Service",
  node: "Node",
} as const;

export const signals = (port: Pick<Alertmanager, "alerts" | "view">): Signals => ({
  async about({ namespace }) {
    const found = await port.alerts(namespace === null ? [] : [{ name: "namespace", how: "=", value: namespace }]);
    return isRefusal(found)
      ? found
      : found.filter(({ state }) => state !== "inhibited").map((one) => signalOf(one, port.view.scope));
  },
});

function signalOf(alert: Alert, scope: ClusterScope): Signal {
  const { labels, annotations, since, state } = alert;
  const name = labels.alertname ?? "an alert";
  const summary = annotations.summary ?? annotations.message ?? "";
  return {
    kind: "alert",
    says: `Alert ${name} fires${state === "silenced" ? " (silenced)" : ""}${summary === "" ? "" : `: ${summary}`}`,
    since,
    on: objectIn(labels),
    alert: firedAlert(alert, [scope]),
    ...(state === "silenced" ? { isSilenced: true } : matchersOf(labels, scope.label ?? defaultLabel)),
  };
}

/**
 * Returns matchers for this alert, object and cluster; none if a label could be parsed as further command arguments.
 */
function matchersOf(labels: Alert["labels"], clusterLabel: string): Pick<Signal, "matchers"> {
  const names = [
    "alertname",
    ...[clusterLabel, "namespace", ...Object.keys(kinds)].filter((name) => labels[name] !== undefined),
  ];
  if (!names.every((name) => /^[\w.:/@-]{1,200}$/.test(labels[name] ?? ""))) return {};
  return { matchers: names.map((name) => `${name}=${labels[name]}`).join(" ") };
}

function objectIn(labels: Alert["labels"]): Signal["on"] {
  for (const [label, kind] of Object.entries(kinds)) {
    const name = labels[label];
    if (name !== undefined && name !== "")
      return { kind, name, namespace: kind === "Node" ? "" : (labels.namespace ?? "") };
  }
  return null;
}

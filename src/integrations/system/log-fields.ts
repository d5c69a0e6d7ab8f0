// Finds a log system's fields for namespace, pod and level, from the configuration or the usual collector names.

import * as s from "../../core/config/settings.ts";
import { type Refusal, refuse, withDetail } from "../../core/refusal.ts";

export const fieldName = s.kind<string>({ type: "string", pattern: "^[A-Za-z_@][A-Za-z0-9_.@/-]{0,127}$" });

/** A setting of every log system. */
export const fields = s.object(
  "What its fields are called, where the names are not those of the usual collectors.",
  [],
  {
    namespace: fieldName("A line's namespace.", { examples: ["kube_namespace"] }),
    pod: fieldName("A line's pod.", { examples: ["kube_pod"] }),
    level: fieldName("A line's level. Where a line has no such field, its text is searched for it.", {
      examples: ["lvl"],
    }),
  },
  { default: {} },
);
export type ConfiguredFields = s.ValueOf<typeof fields> & { readonly cluster?: string };

/** The fields of one shipper's lines. A server may hold the lines of several. */
export interface Fields {
  readonly namespace: string;
  readonly pod: string;
  /** Empty: levels are only in the text. */
  readonly levels: readonly string[];
  /** null: the server has no cluster label. */
  readonly cluster: string | null;
  /**
   * The namespace fields that come before this one. A line that has one of them is not of this layout, so no line is
   * found twice, or by a key that its program wrote. null: there is no other layout.
   */
  readonly earlier: readonly string[] | null;
}

/** The namespace and pod fields of Vector and vlagent, Fluent Bit and Fluentd, Filebeat and OpenTelemetry. */
const shipperFields = [
  ["kubernetes.pod_namespace", "kubernetes.pod_name"],
  ["kubernetes.namespace_name", "kubernetes.pod_name"],
  ["kubernetes.namespace", "kubernetes.pod.name"],
  ["resource.attributes.k8s.namespace.name", "resource.attributes.k8s.pod.name"],
  ["resource.attributes.k8s@namespace@name", "resource.attributes.k8s@pod@name"],
  ["resource.k8s.namespace.name", "resource.k8s.pod.name"],
  ["Resource.k8s.namespace.name", "Resource.k8s.pod.name"],
] as const;

/** The fields of OpenTelemetry, Alloy and Promtail. A program's JSON line may have these keys too, about another namespace. */
const plainFields = [
  ["k8s.namespace.name", "k8s.pod.name"],
  ["k8s_namespace_name", "k8s_pod_name"],
  ["kubernetes_namespace_name", "kubernetes_pod_name"],
  ["namespace", "pod"],
] as const;

const usualFields = [...shipperFields, ...plainFields];
const usualLevels = [
  ...["detected_level", "level", "log.level", "levelname", "lvl", "loglevel", "log_level"],
  ...["severity", "severity_text", "severity.text", "severityText", "SeverityText"],
];

/** All candidate field names, for servers that must be asked about each one. */
export function candidateFields(configured: ConfiguredFields): readonly string[] {
  return [...new Set([...usualFields.flat(), ...usualLevels, ...Object.values(configured)])];
}

/**
 * Refuses if the server lacks a configured field, or has no namespace or pod field.
 * `known` are `labels` if only shippers set them, and `keys` if programs do too.
 */
export function layoutsAmong(
  title: string,
  { known, are }: { readonly known: ReadonlySet<string>; readonly are: "labels" | "keys" },
  configured: ConfiguredFields,
): readonly Fields[] | Refusal {
  const missing = Object.entries(configured).find(([, field]) => !known.has(field));
  if (missing !== undefined) return missingFieldRefusal(title, `no field “${missing[1]}”`, missing[0]);
  const present = (pairs: readonly (readonly [string, string])[]) => pairs.filter(([field]) => known.has(field));
  const keyPairs = present(shipperFields).length > 0 ? present(shipperFields) : present(plainFields).slice(0, 1);
  const found =
    configured.namespace !== undefined
      ? [[configured.namespace, ""]]
      : are === "labels"
        ? present(usualFields)
        : keyPairs;
  if (found.length === 0) return missingFieldRefusal(title, "no field that says a line's namespace", "namespace");
  const anyPod = usualFields.map(([, pod]) => pod).find((pod) => known.has(pod));
  const fallback = configured.pod ?? anyPod;
  if (fallback === undefined) return missingFieldRefusal(title, "no field that says a line's pod", "pod");
  return found.map(([namespace = "", pod = ""], index) => ({
    namespace,
    pod: configured.pod === undefined && known.has(pod) ? pod : fallback,
    levels: levelFieldsAmong(known, configured),
    cluster: configured.cluster ?? null,
    earlier: found.length === 1 ? null : found.slice(0, index).map(([field = ""]) => field),
  }));
}

export const levelFieldsAmong = (known: ReadonlySet<string>, { level }: ConfiguredFields): readonly string[] =>
  level === undefined ? usualLevels.filter((field) => known.has(field)) : [level];

function missingFieldRefusal(title: string, lacks: string, setting: string): Refusal {
  const key = setting === "cluster" ? "clusterLabel" : `fields.${setting}`;
  const hint = `The admin of the bot names the right one in the configuration, as ${key}.`;
  return refuseLackingField(title, lacks, hint);
}

export function refuseLackingField(title: string, lacks: string, hint: string): Refusal {
  return withDetail(
    { kind: "lacking-field", lacks },
    refuse("target-refuses", `${title} has ${lacks} in its logs.`, hint),
  );
}

/** The server does not report a wrong tenant as an error. It just has no data for it. */
export function noLogsRefusal(title: string): Refusal {
  const hint = "The admin of the bot checks its tenant in the configuration, and that logs are sent there.";
  return refuse("target-refuses", `${title} has no recent logs at all.`, hint);
}

/** Each usual shipper names the container's field like the pod's. */
export const containerField = ({ pod }: Fields): string => pod.replace(/pod(?!.*pod)/, "container");

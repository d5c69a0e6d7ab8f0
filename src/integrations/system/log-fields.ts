// Finds a log system's fields for namespace, pod and level, from the configuration or the usual collector names.

import * as s from "../../core/config/settings.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";

const name = s.kind<string>({ type: "string", pattern: "^[A-Za-z_@][A-Za-z0-9_.@/-]{0,127}$" });

/** A setting of every log system. */
export const fields = s.object(
  "What its fields are called, where the names are not those of the usual collectors.",
  [],
  {
    namespace: name("A line's namespace.", { examples: ["kube_namespace"] }),
    pod: name("A line's pod.", { examples: ["kube_pod"] }),
    level: name("A line's level. Where there is no such field, the text is searched for it.", { examples: ["lvl"] }),
  },
  { default: {} },
);
export type NamedFields = s.ValueOf<typeof fields> & { readonly cluster?: string };

export interface Fields {
  readonly namespace: string;
  readonly pod: string;
  /** null: levels are only in the text. */
  readonly level: string | null;
  /** null: the server has no cluster label. */
  readonly cluster: string | null;
}

/** Of Vector and vlagent, Fluent Bit, Filebeat, OpenTelemetry, Alloy and Promtail. */
const usual = {
  namespace: [
    "kubernetes.pod_namespace",
    "kubernetes.namespace_name",
    "kubernetes.namespace",
    "resource.attributes.k8s.namespace.name",
    "k8s.namespace.name",
    "k8s_namespace_name",
    "kubernetes_namespace_name",
    "namespace",
  ],
  pod: [
    "kubernetes.pod_name",
    "kubernetes.pod.name",
    "resource.attributes.k8s.pod.name",
    "k8s.pod.name",
    "k8s_pod_name",
    "kubernetes_pod_name",
    "pod",
  ],
  level: ["detected_level", "level", "log.level", "severity_text", "severity"],
} as const;

/** All candidate field names, for servers that must be asked about each one. */
export function candidates(named: NamedFields): readonly string[] {
  return [...Object.values(usual).flat(), ...Object.values(named)].flatMap((one) => [one, keywordField(one)]);
}

/** Elasticsearch's exact-match twin of a tokenized field. */
const keywordField = (field: string): string => `${field}.keyword`;

/** Refuses if the server lacks a configured field, or has no namespace or pod field. */
export function fieldsAmong(title: string, known: ReadonlySet<string>, named: NamedFields): Fields | Refusal {
  const there = (field: string): string | undefined => [field, keywordField(field)].find((one) => known.has(one));
  const lost = Object.entries(named).find(([, field]) => there(field) === undefined);
  if (lost !== undefined) return noField(title, `no field “${lost[1]}”`, lost[0]);
  const find = (what: keyof typeof usual): string | null => {
    const { [what]: given } = named;
    return (given === undefined ? usual[what] : [given]).map(there).find((one) => one !== undefined) ?? null;
  };
  const [namespace, pod] = [find("namespace"), find("pod")];
  if (namespace === null) return noField(title, "no field that says a line's namespace", "namespace");
  if (pod === null) return noField(title, "no field that says a line's pod", "pod");
  return { namespace, pod, level: find("level"), cluster: named.cluster ?? null };
}

function noField(title: string, lacks: string, setting: string): Refusal {
  const key = setting === "cluster" ? "clusterLabel" : `fields.${setting}`;
  const hint = `The admin of the bot names the right one in the configuration, as ${key}.`;
  return refuse("target-refuses", `${title} has ${lacks} in its logs.`, hint);
}

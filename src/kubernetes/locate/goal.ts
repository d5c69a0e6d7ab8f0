// Describes one field that must change, and rates how well a place's names fit it.
import { type Json, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { isScalar } from "../edits.ts";
import { pathToWrite, stepName, type Target, valueIn, type WantedField } from "./fields.ts";

export interface Goal extends WantedField {
  readonly kind: "image" | "replicas" | "other";
  /** The object as it is rendered now. */
  readonly object: KubeObject;
  /** The object has the named items on the way to the field, such as its container. */
  readonly isReachable: boolean;
  readonly current: Json | undefined;
  /** The container, or the innermost other named item, such as a variable. */
  readonly item: string | null;
  /** The workload's name, and its labels that name a chart or a part of one. */
  readonly names: readonly string[];
}

export function toGoal(field: WantedField, workload: KubeObject): Goal {
  const label = (key: string) => textAt(workload, "metadata", "labels", key);
  const labels = ["app.kubernetes.io/name", "app.kubernetes.io/component", "app"].map(label);
  return {
    ...field,
    kind: fieldKind(field),
    object: workload,
    isReachable: pathToWrite(workload, field.path) !== null,
    current: valueIn(workload, field),
    item: field.path.findLast((step) => typeof step === "object")?.name ?? null,
    names: [textAt(workload, "metadata", "name"), ...labels.filter(Boolean)],
  };
}

/** A ConfigMap may have keys of these names too. */
export function fieldKind({ path, value }: WantedField): Goal["kind"] {
  if (!isScalar(value)) return "other";
  if (path.at(-1) === "image" && typeof path.at(-2) !== "string") return "image";
  return path.join() === "spec,replicas" ? "replicas" : "other";
}

export const changesScalar = ({ current, value }: Goal): boolean => isScalar(current) && isScalar(value);

export const workloadName = ({ workload }: Pick<Target, "workload">): string =>
  `${workload.kind} ${workload.namespace}/${workload.name}`;

export function fieldName({ kind, path }: Goal, target: Target): string {
  const field = kind === "other" ? path.slice(-3).map(stepName).join(".") : `the ${kind}`;
  return `${field} of ${workloadName(target)}`;
}

const splitWords = (text: string): readonly string[] =>
  text.match(/[A-Z]?[a-z\d]+|[A-Z\d]+(?![a-z])/g)?.map((word) => word.toLowerCase()) ?? [];

const neutralWords = new Set(
  "spec template containers image images tag new digest replica replicas count value values object source helm kustomize parameters patch patches items".split(
    " ",
  ),
);

/** Counts the words that name the workload or the field, less those that name something else. */
export function matchScore(labels: readonly string[], goal: Goal): number {
  const steps = goal.path.map(stepName);
  const goalWords = new Set([...goal.names, ...steps].flatMap(splitWords));
  const words = [...new Set(labels.flatMap(splitWords))].filter((word) => !neutralWords.has(word));
  const hits = words.filter((word) => goalWords.has(word)).length;
  return Math.min(2 * hits, 6) - 3 * Math.min(words.length - hits, 2);
}

// Describes one field that must change, and rates how well a place's names fit it.
import { at, type Json, listAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { ConfiguredPlace } from "../../../core/ports/git.ts";
import { quantity } from "../../../kubernetes/quantity.ts";
import { parseImage } from "./image.ts";
import type { Path } from "./leaves.ts";
import type { Search, WantedField } from "./wanted.ts";

export interface Goal extends WantedField {
  readonly kind: "image" | "replicas" | "other";
  /** What Git renders now. */
  readonly current: Json | undefined;
  /** The container, or the innermost other named item, such as a variable. */
  readonly item: string | null;
  /** The workload's name, and its labels that name a chart or a part of one. */
  readonly names: readonly string[];
}

export function goalOf(field: WantedField, workload: KubeObject): Goal {
  const label = (key: string) => textAt(workload, "metadata", "labels", key);
  const labels = ["app.kubernetes.io/name", "app.kubernetes.io/component", "app"].map(label);
  const last = field.path.at(-1);
  return {
    ...field,
    kind: last === "image" || last === "replicas" ? last : "other",
    current: valueIn(workload, field),
    item: field.path.findLast((step) => typeof step === "object")?.name ?? null,
    names: [textAt(workload, "metadata", "name"), ...labels.filter(Boolean)],
  };
}

/** What a file has in it if it sets the field. */
export function soughtText({ kind, current }: Goal): string {
  const text = String(current ?? "");
  const { tag, digest } = parseImage(text);
  return kind === "replicas" ? "replica" : kind === "image" ? tag.replace(/^v/, "") || digest || text : text;
}

/** A place for this container comes before one for any. */
export function placesFor({ places }: Search, goal: Goal): readonly ConfiguredPlace[] {
  const fitting = places.filter(({ value }) => value === goal.kind);
  const named = fitting.filter(
    ({ container }) => container !== null && (goal.kind === "replicas" || container === goal.item),
  );
  return named.length > 0 ? named : fitting.filter(({ container }) => container === null);
}

export function pathIn(object: KubeObject, field: WantedField): Path {
  const path: (string | number)[] = [];
  const indexOf = (name: string) => listAt(object, ...path).findIndex((item) => textAt(item, "name") === name);
  for (const step of field.path) path.push(typeof step === "object" ? indexOf(step.name) : step);
  return path;
}

export const valueIn = (object: KubeObject, field: WantedField): Json | undefined =>
  at(object, ...pathIn(object, field));

/** The cluster writes `0.5` CPUs as `500m`. */
export function hasValue(object: KubeObject, field: WantedField): boolean {
  const found = valueIn(object, field);
  const amount = field.path.includes("resources") ? quantity(String(field.value)) : null;
  return found === field.value || (amount !== null && amount === quantity(String(found)));
}

const wordsOf = (text: string): readonly string[] =>
  text.match(/[A-Z]?[a-z\d]+|[A-Z\d]+(?![a-z])/g)?.map((word) => word.toLowerCase()) ?? [];

const neutral = new Set(
  "spec template containers image images tag new digest replica replicas count value values object source helm kustomize parameters patch patches items".split(
    " ",
  ),
);

/** Counts the words that name the workload or the field, less those that name something else. */
export function fitOf(labels: readonly string[], goal: Goal): number {
  const steps = goal.path.map((step) => (typeof step === "object" ? step.name : String(step)));
  const own = new Set([...goal.names, ...steps].flatMap(wordsOf));
  const words = [...new Set(labels.flatMap(wordsOf))].filter((word) => !neutral.has(word));
  const known = words.filter((word) => own.has(word)).length;
  return Math.min(2 * known, 6) - 3 * Math.min(words.length - known, 2);
}

// Walks the outline of a YAML document: its scalars with their paths, and the value at a path.
import type { Json } from "../../../core/json/json.ts";
import type { YamlNode, YamlScalar } from "../../../core/ports/yaml-outline.ts";
import type { FieldStep } from "./wanted.ts";

export type Path = readonly (string | number)[];

export interface Leaf {
  readonly path: Path;
  readonly node: YamlScalar;
  /** The keys on the way, and the names of the objects, list items and patch targets in which it stands. */
  readonly labels: readonly string[];
}

export function childOf(node: YamlNode | undefined, step: FieldStep): YamlNode | undefined {
  if (node?.kind === "map") return node.entries.findLast(({ key }) => key === step)?.value;
  if (node?.kind !== "list" || typeof step === "string") return undefined;
  return typeof step === "number" ? node.items[step] : node.items.find((item) => textIn(item, "name") === step.name);
}

export const nodeAt = (node: YamlNode | undefined, ...path: readonly FieldStep[]): YamlNode | undefined =>
  path.reduce(childOf, node);

/** "" where there is no scalar. */
export function textIn(node: YamlNode | undefined, ...path: readonly FieldStep[]): string {
  const found = nodeAt(node, ...path);
  return found?.kind === "scalar" ? String(found.value ?? "") : "";
}

export function itemsIn(node: YamlNode | undefined, ...path: readonly FieldStep[]): readonly YamlNode[] {
  const found = nodeAt(node, ...path);
  return found?.kind === "list" ? found.items : [];
}

export function leavesOf(node: YamlNode | undefined, path: Path = [], labels: readonly string[] = []): readonly Leaf[] {
  if (node === undefined) return [];
  if (node.kind === "scalar") return [{ path, node, labels }];
  if (node.kind === "list") return node.items.flatMap((item, index) => leavesOf(item, [...path, index], labels));
  const ownName = typeof path.at(-1) === "number" ? textIn(node, "name") || textIn(node, "path") : "";
  const names = [ownName, textIn(node, "metadata", "name"), textIn(node, "target", "name")].filter(Boolean);
  return node.entries.flatMap(({ key, value }) => leavesOf(value, [...path, key], [...labels, ...names, key]));
}

/** The path with an index for each named item. null if such an item is missing. */
export function indexedPath(root: YamlNode | undefined, steps: readonly FieldStep[]): Path | null {
  const path: (string | number)[] = [];
  for (const step of steps) {
    const index = (name: string) => itemsIn(root, ...path).findIndex((item) => textIn(item, "name") === name);
    path.push(typeof step === "object" ? index(step.name) : step);
  }
  return path.includes(-1) ? null : path;
}

/** As the configuration writes it: `images.nginx.newTag`. An item without a name has its index. */
export function dottedPath(root: YamlNode | undefined, path: Path): string {
  const nameAt = (index: number) => textIn(root, ...path.slice(0, index + 1), "name");
  return path.map((step, index) => (typeof step === "number" && nameAt(index)) || step).join(".");
}

export function jsonOf(node: YamlNode): Json {
  if (node.kind === "scalar") return node.value;
  if (node.kind === "list") return node.items.map(jsonOf);
  return Object.fromEntries(node.entries.map(({ key, value }) => [key, jsonOf(value)]));
}

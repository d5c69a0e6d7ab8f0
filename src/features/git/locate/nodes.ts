// Walks the outline of a YAML document: its scalars with their paths, and the value at a path.
import type { Json } from "../../../core/json/json.ts";
import type { YamlNode, YamlScalar } from "../../../core/ports/yaml-outline.ts";
import type { FieldStep } from "../../../core/records/edit.ts";
import type { Path } from "../../../kubernetes/locate/assignments.ts";

export function childOf(node: YamlNode | undefined, step: FieldStep): YamlNode | undefined {
  if (node?.kind === "map") return node.entries.findLast(({ key }) => key === step)?.value;
  if (node?.kind !== "list" || typeof step === "string") return undefined;
  return typeof step === "number" ? node.items[step] : node.items.find((item) => nodeText(item, "name") === step.name);
}

export const nodeAt = (node: YamlNode | undefined, ...path: readonly FieldStep[]): YamlNode | undefined =>
  path.reduce(childOf, node);

/** Returns "" if there is no scalar at the path. */
export function nodeText(node: YamlNode | undefined, ...path: readonly FieldStep[]): string {
  const found = nodeAt(node, ...path);
  return found?.kind === "scalar" ? String(found.value ?? "") : "";
}

export function nodeItems(node: YamlNode | undefined, ...path: readonly FieldStep[]): readonly YamlNode[] {
  const found = nodeAt(node, ...path);
  return found?.kind === "list" ? found.items : [];
}

export function scalarsIn(node: YamlNode, path: Path = []): readonly { path: Path; node: YamlScalar }[] {
  if (node.kind === "scalar") return [{ path, node }];
  if (node.kind === "list") return node.items.flatMap((item, index) => scalarsIn(item, [...path, index]));
  return node.entries.flatMap(({ key, value }) => scalarsIn(value, [...path, key]));
}

export function isAliasAt(node: YamlNode | undefined, path: Path): boolean {
  const found = nodeAt(node, ...path);
  return found?.kind === "scalar" && found.style === "alias";
}

/** Formats a path as the configuration writes it: `images.nginx.newTag`. An item without a name appears as its index. */
export function dottedPath(root: YamlNode | undefined, path: Path): string {
  const nameAt = (index: number) => nodeText(root, ...path.slice(0, index + 1), "name");
  return path.map((step, index) => (typeof step === "number" && nameAt(index)) || step).join(".");
}

export function toJson(node: YamlNode): Json {
  if (node.kind === "scalar") return node.value;
  if (node.kind === "list") return node.items.map(toJson);
  return Object.fromEntries(node.entries.map(({ key, value }) => [key, toJson(value)]));
}

export function jsonAt(node: YamlNode | undefined, ...path: readonly FieldStep[]): Json | undefined {
  const found = nodeAt(node, ...path);
  return found && toJson(found);
}

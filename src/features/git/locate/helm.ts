// Finds candidates in Helm values: where a value is set, or a key that overrides it in the app's own values.
import { basename, dirname } from "node:path/posix";
import type { YamlNode } from "../../../core/ports/yaml-outline.ts";
import { below, type Candidate, type Input } from "./candidate.ts";
import type { Assignment } from "./edit.ts";
import type { Goal } from "./goal.ts";
import { imageAttempts, parseImage } from "./image.ts";
import type { Written } from "./in-place.ts";
import { itemsIn, type Leaf, leavesOf, nodeAt, type Path, textIn } from "./leaves.ts";
import { matchesIn } from "./matches.ts";

/** One set of values: a file, or the values or parameters in the app's definition. */
interface Layer {
  readonly input: Input;
  readonly document: YamlNode | undefined;
  readonly leaves: readonly Leaf[];
  /** From paths among the values to paths in the document. */
  readonly place: (all: readonly Assignment[]) => readonly Assignment[];
  readonly scope: "own" | "common" | "base";
}

/** `definitions`: the Application or HelmRelease in the parent's files, and patches of it. */
export function helmCandidates(
  inputs: readonly Input[],
  definitions: readonly Written[],
  goal: Goal,
): readonly Candidate[] {
  const layers = [...definitions.flatMap(inlineLayers), ...fileLayers(inputs)];
  const all = layers.flatMap((layer) => layer.leaves.map((leaf) => ({ ...leaf, layer })));
  const byPath = Map.groupBy(all, ({ path }) => path.join("\n"));
  const effective = [...byPath.values()].flatMap((same) => same.slice(0, 1));
  // A file comes before the definition, because the parent need not sync then.
  const overriding = (above: readonly Layer[]) => {
    const own = above.filter(({ scope }) => scope === "own");
    return [false, true].flatMap((isParents) => own.find(({ input }) => input.isParents === isParents) ?? []);
  };
  const found = matchesIn(effective, goal).flatMap(({ leaf, attempts, fit, isUnset }) => {
    const { layer, path } = leaf;
    const ownTier = isUnset ? "override" : leaf.node.style === "alias" ? "alias" : "written";
    const targets = overriding(layers.slice(0, layers.indexOf(layer)));
    const isOwn = layer.scope === "own" || (layer.scope === "common" && targets.length === 0);
    const here = candidatesAt(layer, path, attempts, {
      tier: isOwn ? ownTier : layer.scope === "base" ? "base" : "common",
      fit,
    });
    // Helm replaces a list as a whole.
    if (path.some((step) => typeof step === "number")) return here;
    return [...here, ...targets.flatMap((target) => candidatesAt(target, path, attempts, { tier: "override", fit }))];
  });
  const guessed = guesses(goal).flatMap(({ path, attempts }, index) => {
    const beside = effective.filter((leaf) => leaf.path.slice(0, -1).join() === path.slice(0, -1).join());
    const siblings = new Map(beside.map((leaf) => [String(leaf.path.at(-1)), String(leaf.node.value ?? "")]));
    return overriding(layers).flatMap((target) =>
      candidatesAt(target, path, attempts(siblings), { tier: "guess", fit: -index }),
    );
  });
  return [...found, ...guessed];
}

function candidatesAt(
  layer: Layer,
  path: Path,
  attempts: readonly (readonly Assignment[])[],
  rank: Pick<Candidate, "tier" | "fit">,
): readonly Candidate[] {
  const { input, document, place } = layer;
  const placed = place([{ path, value: "" }]).at(-1)?.path ?? [];
  return attempts.map((attempt) => ({ input, document, path: placed, assignments: place(attempt), ...rank }));
}

interface Guess {
  readonly path: Path;
  readonly attempts: (siblings: ReadonlyMap<string, string>) => readonly (readonly Assignment[])[];
}

/** The usual keys, for a chart whose defaults are not in the repository. A subchart's are below its name. */
function guesses(goal: Goal): readonly Guess[] {
  const [, chart, part] = goal.names;
  const names = [...new Set([...goal.names.slice(1), goal.item ?? []].flat())];
  const prefixes = [
    ...(chart === undefined || part === undefined ? [] : [[chart, part]]),
    ...names.map((name) => [name]),
    [],
  ];
  if (goal.kind === "other") return [];
  const [from, to] = [parseImage(String(goal.current)), parseImage(String(goal.value))];
  const keys = goal.kind === "image" ? [["image", "tag"]] : [["replicaCount"], ["replicas"]];
  return keys.flatMap((key) =>
    prefixes.toReversed().map((prefix): Guess => {
      const path = [...prefix, ...key];
      if (goal.kind === "replicas") return { path, attempts: () => [[{ path, value: goal.value }]] };
      return { path, attempts: (siblings) => imageAttempts({ tag: path, siblings }, from, to) };
    }),
  );
}

function fileLayers(inputs: readonly Input[]): readonly Layer[] {
  const files = inputs.filter(({ role, isParents }) => !isParents && (role === "values" || role === "defaults"));
  const narrowest = files.find(({ locked }) => locked === null);
  return files.map((input): Layer => {
    const [document] = input.documents;
    // A subchart's values stand below its name in all other values.
    const outer = files.find(
      ({ role, path }) => role === "defaults" && input.path.startsWith(`${dirname(path)}/charts/`.replace(/^\.\//, "")),
    );
    const prefix = outer === undefined || input.role !== "defaults" ? [] : [basename(dirname(input.path))];
    const isOwn =
      input.role === "values" &&
      narrowest !== undefined &&
      (input === narrowest || isBeside(input.path, narrowest.path));
    return {
      input,
      document,
      leaves: leavesOf(document, prefix, prefix),
      place: (all) => all.map(({ path, value }) => ({ path: path.slice(prefix.length), value })),
      scope: isOwn && input.locked === null ? "own" : "common",
    };
  });
}

/** `prod/version.yaml` is as narrow as `prod/settings.yaml`. `values.yaml` is wider than `values-prod.yaml`. */
function isBeside(path: string, narrowest: string): boolean {
  const stem = basename(path).replace(/\.\w+$/, "");
  const isCommon =
    /common|base|global|default|shared/i.test(stem) || (stem === "values" && !/^secret/.test(basename(narrowest)));
  return `${dirname(path)}/`.startsWith(`${dirname(narrowest)}/`) && !isCommon;
}

function inlineLayers({ input, document, prefix, node }: Written): readonly Layer[] {
  const scope = input.isBase ? "base" : "own";
  const values = (...path: Path): Layer => ({
    input,
    document,
    scope,
    leaves: leavesOf(nodeAt(node, ...path)),
    place: (all) => below([...prefix, ...path], all),
  });
  if (textIn(node, "kind") === "HelmRelease") return [values("spec", "values")];
  const sources: readonly Path[] = [
    ["spec", "source"],
    ...itemsIn(node, "spec", "sources").map((_, index) => ["spec", "sources", index]),
  ];
  return sources.flatMap((source) => {
    const helm = [...source, "helm"];
    const has = (key: string) => nodeAt(node, ...helm, key) !== undefined;
    if (nodeAt(node, ...helm) === undefined && textIn(node, ...source, "chart") === "") return [];
    // Argo CD ignores `values` where there is a `valuesObject`.
    const inline = values(...helm, has("values") && !has("valuesObject") ? "values" : "valuesObject");
    if (!has("parameters")) return [inline];
    const parameters = {
      ...inline,
      ...parameterLayer(itemsIn(node, ...helm, "parameters"), [...prefix, ...helm, "parameters"]),
    };
    return has("values") || has("valuesObject") ? [parameters, inline] : [parameters];
  });
}

function parameterLayer(items: readonly YamlNode[], prefix: Path): Pick<Layer, "leaves" | "place"> {
  const names = items.map((item) => textIn(item, "name"));
  const place = ({ path, value }: Assignment, count: number): readonly Assignment[] => {
    const index = names.indexOf(path.join("."));
    const named = index === -1 ? [{ path: ["name"], value: path.join(".") }] : [];
    // A parameter is a text. Without `forceString`, Helm makes a number of a tag such as 123.
    const forced =
      index === -1 && typeof value === "string" && /^\d+$/.test(value) ? [{ path: ["forceString"], value: true }] : [];
    return below(
      [...prefix, index === -1 ? items.length + count : index],
      [...named, ...forced, { path: ["value"], value: String(value ?? "") }],
    );
  };
  return {
    leaves: items.flatMap((item, index) =>
      leavesOf(nodeAt(item, "value"), names[index]?.split("."), names[index]?.split(".")),
    ),
    place: (all) => all.flatMap(place),
  };
}

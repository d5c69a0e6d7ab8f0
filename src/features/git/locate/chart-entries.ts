// Finds candidates in the values of a chart that Kustomize renders: `valuesInline` and the values files of its entry.
import { basename, dirname, join, relative } from "node:path/posix";
import type { YamlNode } from "../../../core/ports/yaml-outline.ts";
import { type Path, withPrefix } from "../../../kubernetes/locate/assignments.ts";
import type { Rank } from "../../../kubernetes/locate/choose.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import type { Layer } from "../../../kubernetes/locate/layers.ts";
import { listLeaves } from "../../../kubernetes/locate/leaves.ts";
import { valuesCandidates } from "../../../kubernetes/locate/values.ts";
import type { Candidate, Input } from "./candidate.ts";
import { findObjects, type WrittenObject } from "./in-place.ts";
import { isAliasAt, jsonAt, nodeItems, nodeText } from "./nodes.ts";
import { isWithin } from "./readers.ts";

/** An item of `helmCharts`, or a HelmChartInflationGenerator. */
interface ChartEntry extends WrittenObject {
  /** That of its kustomization. Its paths are relative to it. */
  readonly folder: string;
  readonly chartHome: string;
  readonly isOwn: boolean;
}

interface EntryLayer extends Layer {
  readonly input: Input;
  readonly document: YamlNode | undefined;
  readonly prefix: Path;
}

/** The inputs that are left for the search in the app's other Helm values. */
export const withoutChartEntries = (inputs: readonly Input[]): readonly Input[] =>
  inputs.filter(({ namedBy, isParents }) => namedBy === undefined || isParents);

/** Puts a new value before a new entry in `images`, `replicas` or `patches`, which would hide later edits of the values. */
const valuesFirst = 20;

export function chartEntryCandidates(all: readonly Input[], goal: Goal): readonly Candidate[] {
  const inputs = all.filter(({ isParents }) => !isParents);
  const entries = findEntries(inputs);
  const likely = entries.filter((entry) => isNamedAfter(goal, entry));
  return entries.flatMap((entry) => {
    const layers = buildLayers(entry, inputs);
    const read = layers.flatMap(({ input }) => input.valuesRead ?? []);
    const isLikely = likely.length === 0 || likely.includes(entry);
    // Each trial costs a render, so the chart of another workload is tried only where it has the value.
    return valuesCandidates(layers, read, goal)
      .filter(({ tier }) => isLikely || tier === "written" || tier === "base")
      .map(({ layer: { input, document, prefix }, assignments, ...found }): Candidate => {
        const path = [...prefix, ...found.path];
        const { tier, fit } = rank(found, goal);
        const place = { input, document, path, assignments: withPrefix(prefix, assignments) };
        return {
          ...place,
          tier: tier === "written" && isAliasAt(document, path) ? "alias" : tier,
          fit: fit - (isLikely ? 0 : 3),
        };
      });
  });
}

/** The first guess is `image.tag` or `replicaCount`, which most charts have. */
function rank({ tier, fit }: Rank, goal: Goal): Rank {
  const isUsualKey = tier === "guess" && fit === 0 && goal.kind !== "other";
  if (isUsualKey) return { tier: "override", fit: valuesFirst / 2 };
  return { tier, fit: tier === "override" ? fit + valuesFirst : fit };
}

function isNamedAfter({ names }: Goal, { node }: ChartEntry): boolean {
  const release = nodeText(node, "releaseName") || nodeText(node, "name");
  return names.some((name) => name.includes(release));
}

function findEntries(inputs: readonly Input[]): readonly ChartEntry[] {
  return inputs
    .filter(({ role }) => role === "kustomization")
    .flatMap(findObjects)
    .flatMap((kustomization): readonly ChartEntry[] => {
      const [folder, isOwn] = [dirname(kustomization.input.path), !kustomization.input.isBase];
      const chartHome = nodeText(kustomization.node, "helmGlobals", "chartHome");
      const items = nodeItems(kustomization.node, "helmCharts").map((node, index) => ({
        ...kustomization,
        node,
        prefix: ["helmCharts", index],
        folder,
        chartHome,
        isOwn,
      }));
      const generators = inputs
        .filter(({ namedBy }) => namedBy === folder)
        .flatMap(findObjects)
        .filter(({ node }) => nodeText(node, "kind") === "HelmChartInflationGenerator")
        .map((generator) => ({
          ...generator,
          folder,
          chartHome: nodeText(generator.node, "chartHome"),
          isOwn: isOwn && isWithin(generator.input.path, folder),
        }));
      return [...items, ...generators];
    });
}

/** The one that wins comes first. Only a file beside the app's own kustomization, and outside the chart, is the app's own. */
function buildLayers(entry: ChartEntry, inputs: readonly Input[]): readonly EntryLayer[] {
  const { node, folder, input, document } = entry;
  const [name, version] = [nodeText(node, "name"), nodeText(node, "version")];
  const pulled = nodeText(node, "repo") !== "" && version !== "" ? `${name}-${version}` : "";
  const defaultsFile = join(folder, entry.chartHome || "charts", pulled, name, "values.yaml");
  const inFile = (path: string): readonly EntryLayer[] =>
    inputs
      .filter((file) => file.path === path)
      .map((file) => ({
        input: file,
        document: file.documents[0],
        prefix: [],
        values: jsonAt(file.documents[0]),
        isOwn:
          entry.isOwn &&
          path !== defaultsFile &&
          isWithin(path, folder) &&
          !isShared(relative(`/${folder}`, `/${path}`)),
        isParents: false,
        isLocked: file.locked !== null,
      }));
  const valuesFile = nodeText(node, "valuesFile");
  const main = inFile(valuesFile === "" ? defaultsFile : join(folder, valuesFile));
  const values = jsonAt(node, "valuesInline");
  const prefix = [...entry.prefix, "valuesInline"];
  // As `isParents`, it gets a new key only after the values files.
  const inline = {
    input,
    document,
    prefix,
    values,
    isOwn: entry.isOwn,
    isParents: true,
    isLocked: input.locked !== null,
  };
  const mode = nodeText(node, "valuesMerge");
  const replaced = listLeaves(values).length > 0 ? [inline] : valuesFile === "" ? [inline, ...main] : main;
  const merged = mode === "replace" ? replaced : mode === "merge" ? [...main, inline] : [inline, ...main];
  const additional = nodeItems(node, "additionalValuesFiles").flatMap((file) => inFile(join(folder, nodeText(file))));
  return [...additional.toReversed(), ...merged, ...inFile(defaultsFile)];
}

const isShared = (path: string): boolean =>
  [basename(dirname(path)), basename(path)].some((name) =>
    /(^|[._-])(common|bases?|globals?|defaults?|shared)($|[._-])/i.test(name),
  );

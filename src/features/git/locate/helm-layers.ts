// Lists an app's sets of Helm values, highest precedence first, and says which are the app's own.
import { basename, dirname } from "node:path/posix";
import type { YamlNode } from "../../../core/ports/yaml-outline.ts";
import { isScalar } from "../../../kubernetes/edits.ts";
import { type Assignment, applyAssignments, type Path, withPrefix } from "../../../kubernetes/locate/assignments.ts";
import type { Goal } from "../../../kubernetes/locate/goal.ts";
import type { Layer } from "../../../kubernetes/locate/layers.ts";
import { listLeaves } from "../../../kubernetes/locate/leaves.ts";
import { valuesCandidates } from "../../../kubernetes/locate/values.ts";
import { type Candidate, type Input, isValues } from "./candidate.ts";
import type { WrittenObject } from "./in-place.ts";
import { isAliasAt, jsonAt, nodeAt, nodeItems, nodeText, toJson } from "./nodes.ts";
import { isWithin } from "./readers.ts";

/** One set of values: a file, or the values or parameters in the app's definition. */
interface WrittenLayer extends Layer {
  readonly input: Input;
  readonly document: YamlNode | undefined;
  /** Maps paths in the values to paths in the document. */
  readonly place: (all: readonly Assignment[]) => readonly Assignment[];
}

/** `definitions`: the Application or HelmRelease in the parent's files, and patches of it. */
export function helmCandidates(
  inputs: readonly Input[],
  definitions: readonly WrittenObject[],
  goal: Goal,
): readonly Candidate[] {
  const read = inputs.flatMap(({ valuesRead = [] }) => valuesRead);
  return valuesCandidates(buildLayers(inputs, definitions), read, goal).map(
    ({ layer, assignments, tier, fit, ...rest }) => {
      const { input, document, place } = layer;
      const path = place([{ path: rest.path, value: "" }]).at(-1)?.path ?? [];
      const isAlias = tier === "written" && isAliasAt(document, path);
      return { input, document, path, assignments: place(assignments), tier: isAlias ? "alias" : tier, fit };
    },
  );
}

function buildLayers(inputs: readonly Input[], definitions: readonly WrittenObject[]): readonly WrittenLayer[] {
  const files = inputs.filter((input) => !input.isParents && isValues(input));
  const inline = definitions.flatMap((definition) => inlineLayers(definition, files));
  const specificFiles = appSpecificFiles(files, inline);
  const inFiles = files.map((input): WrittenLayer => {
    const [document] = input.documents;
    const prefix = input.subchart === undefined ? [] : [input.subchart];
    return {
      input,
      document,
      values: document && applyAssignments({}, [{ path: prefix, value: toJson(document) }]),
      isParents: false,
      isLocked: input.locked !== null,
      place: (all) => all.map(({ path, value }) => ({ path: path.slice(prefix.length), value })),
      isOwn: specificFiles.includes(input),
    };
  });
  return [...inline, ...inFiles];
}

/** A parent that is a chart may have values that other parents share, too. */
export function markParentBases(inputs: readonly Input[]): readonly Input[] {
  const files = inputs.filter((input) => input.isParents && isValues(input));
  const specificFiles = appSpecificFiles(files, []);
  return inputs.map((input) =>
    files.includes(input) && !specificFiles.includes(input) ? { ...input, isBase: true } : input,
  );
}

const commonName = /(^|[/._-])(common|base|globals?|defaults?|shared)(\/[^/]*|[._-][^/]*)$/i;

/** Returns the last values file and the equally specific ones in its folder. `values.yaml` is less so than `values-prod.yaml`. */
function appSpecificFiles(files: readonly Input[], inline: readonly WrittenLayer[]): readonly Input[] {
  const valuesFiles = files.filter(({ role }) => role === "values");
  // Without values of its own, the chart's defaults are all that an app has.
  if (valuesFiles.length === 0)
    return inline.some(({ values }) => listLeaves(values).length > 0)
      ? []
      : files.filter(({ subchart }) => subchart === undefined);
  const usable = valuesFiles.filter(({ locked, isBase, path }) => locked === null && !isBase && !commonName.test(path));
  const last = usable[0]?.path ?? "";
  const isLessSpecific = (path: string) =>
    /^values\.ya?ml$/.test(basename(path)) && !basename(last).startsWith("secret");
  return usable.filter(({ path }) => path === last || (isWithin(path, dirname(last)) && !isLessSpecific(path)));
}

function inlineLayers(
  { input, document, prefix, node }: WrittenObject,
  files: readonly Input[],
): readonly WrittenLayer[] {
  const values = (...path: Path): WrittenLayer => ({
    input,
    document,
    isOwn: !input.isBase,
    isParents: true,
    isLocked: input.locked !== null,
    values: jsonAt(node, ...path),
    place: (all) => withPrefix([...prefix, ...path], all),
  });
  if (nodeText(node, "kind") === "HelmRelease") return [values("spec", "values")];
  const sources: readonly Path[] = [
    ["spec", "source"],
    ...nodeItems(node, "spec", "sources").map((_, index) => ["spec", "sources", index]),
  ];
  return sources.flatMap((source) => {
    const helm = [...source, "helm"];
    const has = (key: string) => nodeAt(node, ...helm, key) !== undefined;
    const isChart =
      nodeText(node, ...source, "chart") !== "" || (files.length > 0 && nodeText(node, ...source, "path") !== "");
    if (nodeAt(node, ...helm) === undefined && !isChart) return [];
    // Argo CD ignores `values` where there is a `valuesObject`.
    const inline = values(...helm, has("values") && !has("valuesObject") ? "values" : "valuesObject");
    if (!has("parameters")) return [inline];
    const parameters = {
      ...inline,
      ...parameterLayer(nodeItems(node, ...helm, "parameters"), [...prefix, ...helm, "parameters"]),
    };
    return has("values") || has("valuesObject") ? [parameters, inline] : [parameters];
  });
}

function parameterLayer(items: readonly YamlNode[], prefix: Path): Pick<WrittenLayer, "values" | "place"> {
  const names = items.map((item) => nodeText(item, "name"));
  const place = ({ path, value }: Assignment, count: number): readonly Assignment[] => {
    const index = names.indexOf(path.join("."));
    if (value === undefined) return index === -1 ? [] : [{ path: [...prefix, index], value }];
    if (!isScalar(value)) return [];
    const nameAssignment = index === -1 ? [{ path: ["name"], value: path.join(".") }] : [];
    // A parameter is a text. Without `forceString`, Helm makes a number of a tag such as 123.
    const forceStringAssignment =
      index === -1 && typeof value === "string" && /^\d+$/.test(value) ? [{ path: ["forceString"], value: true }] : [];
    return withPrefix(
      [...prefix, index === -1 ? items.length + count : index],
      [...nameAssignment, ...forceStringAssignment, { path: ["value"], value: String(value) }],
    );
  };
  return {
    values: applyAssignments(
      {},
      items.map((item) => ({ path: nodeText(item, "name").split("."), value: jsonAt(item, "value") })),
    ),
    place: (all) => all.flatMap(place),
  };
}

// Finds candidates in manifests, patches and other files where the value itself is written.
import { dirname, join } from "node:path/posix";
import { textAt } from "../../../core/json/json.ts";
import type { YamlNode } from "../../../core/ports/yaml-outline.ts";
import { type Path, withPrefix } from "../../../kubernetes/locate/assignments.ts";
import { pathToWrite } from "../../../kubernetes/locate/fields.ts";
import { changesScalar, type Goal } from "../../../kubernetes/locate/goal.ts";
import { listLeaves } from "../../../kubernetes/locate/leaves.ts";
import { findMatches } from "../../../kubernetes/locate/matches.ts";
import { type Candidate, type Input, isValues } from "./candidate.ts";
import { isAliasAt, nodeAt, nodeItems, nodeText, toJson } from "./nodes.ts";
import type { Search } from "./wanted.ts";

export interface WrittenObject {
  readonly input: Input;
  readonly document: YamlNode;
  /** Its path in the document, because a List holds several objects. */
  readonly prefix: Path;
  readonly node: YamlNode;
}

export function findObjects(input: Input): readonly WrittenObject[] {
  return input.documents.flatMap((document) =>
    nodeText(document, "kind").endsWith("List")
      ? nodeItems(document, "items").map((node, index) => ({ input, document, prefix: ["items", index], node }))
      : [{ input, document, prefix: [], node: document }],
  );
}

/** Finds the objects that may be rendered with this kind and name. An overlay can add a prefix or a suffix to a name. */
export function findMatchingObjects(
  all: readonly WrittenObject[],
  kind: string,
  name: string,
): readonly WrittenObject[] {
  const nameOf = ({ node }: WrittenObject) => nodeText(node, "metadata", "name");
  return all.filter(
    (written) =>
      nodeText(written.node, "kind") === kind &&
      (name.includes(nameOf(written)) || written.input.role === "patch" || nameOf(written).includes("${")),
  );
}

export function inPlaceCandidates(inputs: readonly Input[], goal: Goal, search: Search): readonly Candidate[] {
  const all = inputs.flatMap(findObjects);
  const appObjects = all.filter(({ input }) => !input.isParents);
  const parentObjects = all.filter(({ input }) => input.isParents);
  const workloads = findMatchingObjects(appObjects, search.workload.kind, search.workload.name);
  const byOwnName = listPatchesWithoutTarget(parentObjects);
  const definitions = [search.app.object, ...search.app.related].flatMap((object) => {
    const name = textAt(object, "metadata", "name");
    const isNeighbours = ({ input, node }: WrittenObject) => {
      const patched = nodeText(node, "metadata", "name");
      return byOwnName.includes(input.path) && !name.includes(patched) && !patched.includes("${");
    };
    return findMatchingObjects(parentObjects, textAt(object, "kind"), name).filter((found) => !isNeighbours(found));
  });
  const isObject = ({ input, node }: WrittenObject) =>
    input.role !== "kustomization" && nodeText(node, "metadata", "name") !== "";
  const isOwnValues = ({ input }: WrittenObject) => !input.isParents && isValues(input);
  const settings = all.filter((written) => !isObject(written) && !isOwnValues(written));
  return [
    ...workloads.flatMap((workload) => workloadCandidates(workload, goal)),
    ...[...definitions, ...settings].flatMap((written) => candidatesByValue(written, goal)),
  ];
}

/** Such a patch changes only the object that it names. A parent may have one for each of its apps, with equal values. */
function listPatchesWithoutTarget(all: readonly WrittenObject[]): readonly string[] {
  const entries = all
    .filter(({ input }) => input.role === "kustomization")
    .flatMap(({ input, node }) =>
      [...nodeItems(node, "patches"), ...nodeItems(node, "patchesStrategicMerge")].map((entry) => ({
        path: join(dirname(input.path), nodeText(entry, "path") || nodeText(entry)),
        hasTarget: nodeAt(entry, "target") !== undefined,
      })),
    );
  const withTarget = new Set(entries.filter(({ hasTarget }) => hasTarget).map(({ path }) => path));
  return entries.map(({ path }) => path).filter((path) => !withTarget.has(path));
}

function workloadCandidates({ input, document, prefix, node }: WrittenObject, goal: Goal): readonly Candidate[] {
  const path = pathToWrite(toJson(node), goal.path);
  if (path === null) return [];
  const found = nodeAt(node, ...path);
  const isMissing = found === undefined && goal.value !== undefined && input.role === "manifest" && !input.isBase;
  const holdsCurrentValue =
    goal.kind === "other" && !changesScalar(goal)
      ? found !== undefined && input.role === "manifest"
      : found !== undefined &&
        (found.kind === "scalar" ? (found.value ?? undefined) : (found.block?.value ?? null)) === goal.current;
  if (!isMissing && !holdsCurrentValue) return [];
  const ownTier = isAliasAt(node, path) ? "alias" : "written";
  const isNew = goal.kind === "other" && goal.current === undefined;
  const tier = isMissing && !isNew ? "guess" : input.isBase ? "base" : ownTier;
  const assignments = withPrefix(prefix, [{ path, value: goal.value }]);
  const fit = nodeText(node, "metadata", "name") === goal.names[0] ? 20 : 18;
  const direct: Candidate = { input, document, path: [...prefix, ...path], assignments, tier, fit };
  if (ownTier !== "alias") return [direct];
  return [
    ...candidatesByValue({ input, document, prefix, node }, goal).filter((other) => other.tier !== "alias"),
    direct,
  ];
}

function candidatesByValue({ input, document, prefix, node }: WrittenObject, goal: Goal): readonly Candidate[] {
  return findMatches(listLeaves(toJson(node)), goal)
    .filter(
      ({ isUnset, leaf }) =>
        !isUnset &&
        !/^(apiVersion|kind|metadata)$/.test(String(leaf.path[0])) &&
        !(input.role === "kustomization" && leaf.path[0] === "images"),
    )
    .flatMap(({ leaf, attempts, fit }) =>
      attempts.map((attempt): Candidate => {
        const tier = input.isBase ? "base" : isAliasAt(node, leaf.path) ? "alias" : "written";
        return {
          input,
          document,
          path: [...prefix, ...leaf.path],
          assignments: withPrefix(prefix, attempt),
          tier,
          fit,
        };
      }),
    );
}

/** Flux fills in the field from a variable. An override would render, and cut the field off from its variable. */
export function isFromVariable(inputs: readonly Input[], goal: Goal, { workload }: Search): boolean {
  return findMatchingObjects(inputs.flatMap(findObjects), workload.kind, workload.name).some(({ node }) =>
    nodeText(node, ...goal.path).includes("${"),
  );
}

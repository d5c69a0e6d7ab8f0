// Finds candidates in the patches of an app's own overlay, and writes a new patch where none of them will do.
import { at, isJsonObject, type Json, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { FieldStep } from "../../../core/records/edit.ts";
import { type Assignment, type Path, withPrefix } from "../../../kubernetes/locate/assignments.ts";
import type { Rank } from "../../../kubernetes/locate/choose.ts";
import { pathIn, stepName, valueIn } from "../../../kubernetes/locate/fields.ts";
import { changesScalar, type Goal } from "../../../kubernetes/locate/goal.ts";
import { listLeaves } from "../../../kubernetes/locate/leaves.ts";
import type { Candidate, Input } from "./candidate.ts";
import { findObjects, type WrittenObject } from "./in-place.ts";
import { nameWithoutAffixes, ownKustomizations } from "./kustomize.ts";
import { blockLines, detectLayout, withoutBlocks } from "./new-text.ts";
import { nodeAt, nodeItems, toJson } from "./nodes.ts";

/** Any patch that is proved is acceptable, so each candidate gets a different rank and none is ambiguous. */
export function patchCandidates(
  inputs: readonly Input[],
  kustomizations: readonly WrittenObject[],
  goal: Goal,
): readonly Candidate[] {
  if (goal.kind !== "other" || !goal.isReachable) return [];
  const attempts = [
    ...ownPatches(inputs, kustomizations).flatMap((patch) =>
      changesOfPatch(patch, goal).map((assignment) => ({ ...patch, assignment })),
    ),
    ...ownKustomizations(kustomizations, goal).flatMap((overlay) =>
      newPatches(overlay, goal).map((assignment) => ({ ...overlay, assignment })),
    ),
  ];
  // An existing scalar is better changed where it is written.
  const tier = changesScalar(goal) ? "guess" : "override";
  return attempts.map(({ input, document, assignment }, index) => {
    return { input, document, path: assignment.path, assignments: [assignment], tier, fit: -index };
  });
}

/** The edits that take the present scalar out of a patch. A file is not left empty. */
export function patchRemovals(
  inputs: readonly Input[],
  kustomizations: readonly WrittenObject[],
  goal: Goal,
): readonly Omit<Candidate, keyof Rank>[] {
  return ownPatches(inputs, kustomizations).flatMap(({ input, document, node, prefix }) => {
    const patch = toJson(node);
    const removal = Array.isArray(patch) ? findOnlyReplacement(patch, goal) : findEntry(patch, goal);
    if (removal === null || removal.value !== goal.current || (removal.isLast && prefix[0] !== "patches")) return [];
    const assignment = removeFromPatch(prefix, removal);
    return [{ input, document, path: assignment.path, assignments: [assignment] }];
  });
}

function ownPatches(inputs: readonly Input[], kustomizations: readonly WrittenObject[]): readonly WrittenObject[] {
  const files = inputs.filter(({ role, isBase, isParents }) => role === "patch" && !isBase && !isParents);
  const inline = kustomizations.filter(({ input }) => !input.isBase).flatMap(inlinePatches);
  return [...inline.toReversed(), ...files.flatMap(findObjects)];
}

const inlinePatches = (kustomization: WrittenObject): readonly WrittenObject[] =>
  nodeItems(kustomization.node, "patches").flatMap((entry, index) => {
    const node = nodeAt(entry, "patch");
    return node === undefined ? [] : [{ ...kustomization, node, prefix: ["patches", index, "patch"] }];
  });

/** What a patch has for the field. */
interface Entry {
  /** What goes with its removal. */
  readonly path: Path;
  readonly value?: Json | undefined;
  /** The patch holds nothing else. */
  readonly isLast: boolean;
}

/** An inline patch that would be left empty is removed together with its target. */
const removeFromPatch = (prefix: Path, { path, isLast }: Entry): Assignment => ({
  path: isLast && prefix[0] === "patches" ? prefix.slice(0, -1) : [...prefix, ...path],
  value: undefined,
});

function changesOfPatch({ node, prefix }: WrittenObject, goal: Goal): readonly Assignment[] {
  const patch = toJson(node);
  if (Array.isArray(patch)) return findFieldOperations(patch, goal).map((entry) => removeFromPatch(prefix, entry));
  const entry = findEntry(patch, goal);
  if (entry === null) return [];
  const isDeletion = entry.value === null || textAt(entry.value, "$patch") === "delete";
  // Without its entry in the patch, the field is as in the base.
  const mayMatchBase = entry.value !== undefined && (isDeletion || goal.value === undefined);
  return [
    ...(mayMatchBase ? [removeFromPatch(prefix, entry)] : []),
    ...withPrefix(prefix, mergePatchAssignments(patch, goal)),
  ];
}

/** Returns null if the merge patch is for another object. */
function findEntry(patch: Json, goal: Goal): Entry | null {
  const name = textAt(patch, "metadata", "name");
  if (textAt(patch, "kind") !== textAt(goal.object, "kind") || !goal.names[0]?.includes(name)) return null;
  const path = withEmptiedParents(patch, pathIn(patch, goal.path));
  const isLast =
    path.length === 1 && Object.keys(mapAt(patch)).length <= 4 && Object.keys(mapAt(patch, "metadata")).length <= 2;
  return { path, value: valueIn(patch, goal), isLast };
}

function findOnlyReplacement(patch: readonly Json[], { object, path }: Goal): Entry | null {
  const [only, second] = patch.filter((operation) => textAt(operation, "op") !== "test");
  const isForField = second === undefined && textAt(only, "path") === toJsonPointer(pathIn(object, path));
  return isForField ? { path: [], value: at(only, "value"), isLast: true } : null;
}

/** Extends a removal to the parents that it would leave empty. An item with only its name left counts as empty. */
function withEmptiedParents(patch: Json, path: Path): Path {
  const parent = path.slice(0, -1);
  const isItem = typeof parent.at(-1) === "number";
  const others = Object.keys(at(patch, ...parent) ?? {}).filter(
    (key) => key !== String(path.at(-1)) && !(isItem && key === "name"),
  );
  return parent.length > 0 && others.length === 0 ? withEmptiedParents(patch, parent) : path;
}

/** Returns what a strategic merge patch needs for the field, or nothing if the path has an index, which it can't express. */
function mergePatchAssignments(patch: Json, { path, value }: Goal): readonly Assignment[] {
  if (path.some((step) => typeof step === "number")) return [];
  const last = path.at(-1);
  const newValue = value ?? (typeof last === "object" ? { name: last.name, $patch: "delete" } : null);
  return [assignMissingPath(patch, path, newValue)];
}

/** Assigns the first step that `object` lacks, with all that follows it. */
function assignMissingPath(
  object: Json,
  steps: readonly FieldStep[],
  newValue: Json,
): Assignment & { readonly value: Json } {
  const missing = steps.findIndex(
    (_, index) => (valueIn(object, { path: steps.slice(0, index + 1) }) ?? null) === null,
  );
  const pathToAssign = missing === -1 ? steps : steps.slice(0, missing + 1);
  const withItemName = (step: FieldStep | undefined, inner: Json): Json =>
    typeof step === "object" ? { name: step.name, ...mapAt(inner) } : inner;
  const nested = steps
    .slice(pathToAssign.length)
    .reduceRight(
      (inner, step) => (typeof step === "string" ? { [step]: inner } : [withItemName(step, inner)]),
      newValue,
    );
  const path = pathIn(object, pathToAssign).map((step, _, all) =>
    step === -1 ? listAt(object, ...all.slice(0, -1)).length : step,
  );
  return { path, value: withItemName(pathToAssign.at(-1), nested) };
}

/** Finds the operations of a JSON patch that name the field, either directly or in the test before them. */
function findFieldOperations(patch: readonly Json[], goal: Goal): readonly Entry[] {
  const name = stepName(goal.path.at(-1) ?? "");
  const namesField = (operation: Json | undefined) =>
    listLeaves(operation).some(
      ({ value, labels }) => labels.includes(name) || String(value).split("/").at(-1) === escapePointerStep(name),
    );
  const changing = [...patch.keys()].filter((index) => textAt(patch[index], "op") !== "test");
  return changing
    .filter(
      (index) =>
        !changesScalar(goal) &&
        (namesField(patch[index]) || (!changing.includes(index - 1) && namesField(patch[index - 1]))),
    )
    .map((index) => ({ path: [index], isLast: changing.length === 1 }));
}

/** Kustomize moves the items that a merge patch names to the front of their lists. A JSON patch keeps the order. */
function newPatches(kustomization: WrittenObject, goal: Goal): readonly Assignment[] {
  const { object } = goal;
  const [kind, name] = [textAt(object, "kind"), nameWithoutAffixes(kustomization, goal)];
  const header = Object.entries({ apiVersion: textAt(object, "apiVersion"), kind, metadata: { name } });
  const merging = mergePatchAssignments({}, goal).map((change) => [
    ...header.map(([key, value]) => ({ path: [key], value })),
    change,
  ]);
  const layout = withoutBlocks(detectLayout(kustomization.input.text));
  return [...merging, [{ path: [], value: buildPatchOperations(goal) }]].map((patch) => ({
    path: ["patches", nodeItems(kustomization.node, "patches").length],
    value: { target: { kind, name }, patch: blockLines(patch, layout).join("\n") },
  }));
}

const escapePointerStep = (step: Path[number]): string => String(step).replaceAll("~", "~0").replaceAll("/", "~1");
const toJsonPointer = (path: Path): string => path.map((step) => `/${escapePointerStep(step)}`).join("");

/** Adds a `test` operation for each named item, so that the build fails if a base moves it. */
function buildPatchOperations({ object, path: steps, value, current }: Goal): readonly Json[] {
  const indexed = pathIn(object, steps);
  const tests = steps.flatMap((step, index) =>
    typeof step === "object" && indexed[index] !== -1
      ? [{ op: "test", path: toJsonPointer([...indexed.slice(0, index + 1), "name"]), value: step.name }]
      : [],
  );
  if (value === undefined) return [...tests, { op: "remove", path: toJsonPointer(indexed) }];
  if (current !== undefined) return [...tests, { op: "replace", path: toJsonPointer(indexed), value }];
  const added = assignMissingPath(object, steps, value);
  const isItem = !isJsonObject(at(object, ...added.path.slice(0, -1)));
  return [
    ...tests,
    { op: "add", path: toJsonPointer(isItem ? added.path.with(-1, "-") : added.path), value: added.value },
  ];
}

// Says how an applied object will differ from its manifest, and whose fields the apply replaces or removes.

import { memoizeWeak } from "../../../core/async/memoize.ts";
import { sameJson } from "../../../core/json/digest.ts";
import { at, type JsonObject } from "../../../core/json/json.ts";
import { fieldManager, fullName, kindTitle } from "../../../core/kube/kube.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { visible } from "../../../core/text/visible.ts";
import { removedPaths } from "../../../kubernetes/apply-result.ts";
import { formatFieldManager, lastAppliedPath, listManagers, type Manager } from "../../../kubernetes/field-managers.ts";
import { isRunningState, isSetBy, runningStatePaths } from "../../../kubernetes/field-rules.ts";
import { type OwnedPath, pathKey, valueAtPath, withParents } from "../../../kubernetes/field-sets.ts";
import { normalizeObject } from "../../../kubernetes/normalise.ts";
import type { PreparedDocument } from "./apply-object.ts";
import { formatPath, holdsDefault, outermostItem } from "./field-names.ts";

export interface FieldRemarks {
  readonly highlights: readonly string[];
  readonly notes: readonly string[];
  readonly risks: readonly RiskFact[];
}

/** The diff shows all that changes, and a note names all that stays. */
const maxNames = 3;

/** Also for an unchanged object, which may keep fields that its manifest lacks. */
export const fieldRemarks = memoizeWeak((prepared: PreparedDocument): FieldRemarks => {
  const { ref, live, after } = prepared;
  const title = `${kindTitle(ref.kind)} ${ref.name}`;
  const duplicates = prepared.duplicates.map(
    (name) => `The manifest of ${title} lists ${visible(name)} more than once. Only the last one is applied.`,
  );
  if (live === null || after === null) return { highlights: duplicates, notes: [], risks: [] };

  const givenUp = new Set(removedPaths(live, prepared).map(pathKey));
  const sides = { givenUp, manifest: prepared.body, live: normalizeObject(live), after: normalizeObject(after) };
  const highlights = [...duplicates, ...formatAutoscaler(prepared, title)];
  const notes: string[] = [];
  const risks: RiskFact[] = [];
  for (const manager of namedManagers(live, after)) {
    const { removed, replaced, staying } = sortFields(manager, sides);
    const setBy = `set by ${visible(formatFieldManager(manager.name))}`;
    const removal = `Removes ${formatList(removed, maxNames)} from ${title}, ${setBy}.`;

    if (removed.length > 0 && manager.role === "other" && prepared.removes === "others")
      risks.push({ kind: "takes-fields", level: "medium", says: removal, object: fullName(ref) });
    else if (removed.length > 0) highlights.push(removal);
    if (replaced.length > 0 && manager.name === fieldManager)
      highlights.push(`Replaces ${formatList(replaced, maxNames)} of ${title}, ${setBy}.`);

    const keeps = (names: string): string => `${title} keeps ${names}, ${setBy} and not in the manifest.`;
    if (staying.length > 0) highlights.push(keeps(formatList(staying, maxNames)));
    if (staying.length > maxNames) notes.push(keeps(formatList(staying)));
  }

  const state = runningState(prepared, sides.after).map(
    (text) => `${title} keeps ${text}, which is not in the manifest.`,
  );
  return { highlights: [...highlights, ...state], notes, risks };
});

/** What an earlier apply has set shows in the diff, and what controllers set is expected. */
function namedManagers(live: JsonObject, after: JsonObject): readonly Manager[] {
  // The first apply gives the fields of an object without managers to `before-first-apply`.
  const managers = listManagers(at(live, "metadata", "managedFields") === undefined ? after : live);
  return managers.filter(({ role }) => role !== "applier" && role !== "controller");
}

interface Sides {
  readonly manifest: JsonObject;
  readonly live: JsonObject;
  readonly after: JsonObject;
  /** One of these that is still there afterwards is a default. */
  readonly givenUp: ReadonlySet<string>;
}

function sortFields({ paths }: Manager, { manifest, live, after, givenUp }: Sides) {
  const parents = new Set([...paths, lastAppliedPath].flatMap((path) => withParents(path.slice(0, -1))).map(pathKey));
  const leaves = paths.filter((path) => !parents.has(pathKey(path)) && valueAtPath(live, path) !== undefined);
  const changes = (path: OwnedPath): boolean => !sameJson(valueAtPath(live, path), valueAtPath(after, path));
  const omitted = leaves.filter(
    (path) => !isSetBy(manifest, path) && !isRunningState(path) && !holdsDefault(live, path),
  );

  const names = (found: readonly OwnedPath[]): readonly string[] => [
    ...new Set(found.map((path) => formatPath(outermostItem(manifest, path)))),
  ];
  return {
    removed: names(omitted.filter(changes)),
    replaced: names(leaves.filter((path) => isSetBy(manifest, path) && changes(path))),
    staying: names(omitted.filter((path) => !changes(path) && !givenUp.has(pathKey(path)))),
  };
}

function formatAutoscaler({ ignoredReplicas }: PreparedDocument, title: string): readonly string[] {
  if (ignoredReplicas === null) return [];
  const { count, autoscaler } = ignoredReplicas;
  return [`Ignores “replicas: ${count}” of ${title}, because HorizontalPodAutoscaler ${autoscaler} sets its replicas.`];
}

/** Leaves out what a new object would have too. */
function runningState({ body, ignoredReplicas }: PreparedDocument, after: JsonObject): readonly string[] {
  return runningStatePaths.flatMap((path) => {
    const value = valueAtPath(after, path) ?? false;
    const name = path.at(-1)?.split(/[:/]/).at(-1);
    const isExplained = name === "replicas" && (value === 1 || ignoredReplicas !== null);
    if (value === false || isExplained || isSetBy(body, path)) return [];
    return [`“${name}: ${visible(String(value))}”`];
  });
}

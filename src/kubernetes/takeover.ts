// Decides which fields an apply takes from other field managers. The server then removes those that the manifest lacks.

import { type JsonObject, mapAt, textAt } from "../core/json/json.ts";
import { type Call, fieldManager, requestAnnotation } from "../core/kube/kube.ts";
import { applyManager, isApply, isOwn, lastAppliedPath, listManagers, type Manager } from "./field-managers.ts";
import { copiedPaths, displacedPaths, isRunningState, isSafeguard, isSetBy, restartPath } from "./field-rules.ts";
import {
  isListItem,
  type OwnedPath,
  pathKey,
  startsWith,
  toFields,
  toPath,
  valueAtPath,
  withParents,
} from "./field-sets.ts";
import { annotationManager } from "./writers.ts";

export interface ApplyCall {
  readonly body: Call["body"];
  readonly removes?: Call["removes"];
}

/** One manager's fields, split by who has them afterwards. */
interface Share extends Manager {
  readonly taken: readonly OwnedPath[];
  readonly kept: readonly OwnedPath[];
}

export interface Takeover {
  readonly shares: readonly Share[];
  readonly apiVersion: string;
  /** All that `applyManager` owns right before the apply. */
  readonly owned: readonly OwnedPath[];
}

/** Every write sets the request's id, and no dry run does. Left to another manager, it would fail the approved apply. */
const requestPath = toPath("metadata", "annotations", requestAnnotation);

const isApplyManager = ({ entry, name, role }: Manager): boolean =>
  role === "applier" && name === applyManager && isApply(entry);

export function planTakeover(live: JsonObject, call: ApplyCall): Takeover {
  const manifest = mapAt(call.body);
  const managers = listManagers(live);
  const isTaken = takeoverRule(managers, call);
  const shares = managers.map((manager): Share => {
    const { taken = [], kept = [] } = Object.groupBy(manager.paths, (path) =>
      isTaken(manager, path) ? "taken" : "kept",
    );
    return { ...manager, taken, kept };
  });

  // As in kubectl, only fields of one API version are merged, and the rest lose their owner.
  const apiVersion = textAt(managers.find(isApplyManager)?.entry ?? manifest, "apiVersion");
  const taken = shares.filter(({ entry }) => entry.apiVersion === apiVersion).flatMap((share) => share.taken);
  const unowned = [...displacedPaths(manifest), ...taken.flatMap(copiedPaths)].filter(
    (path) => valueAtPath(live, path) !== undefined && !isSetBy(manifest, path),
  );
  return { shares, apiVersion, owned: managers.length === 0 ? [] : [...taken, ...unowned] };
}

function takeoverRule(managers: readonly Manager[], call: ApplyCall): (manager: Manager, path: OwnedPath) => boolean {
  const manifest = mapAt(call.body);
  const displaced = displacedPaths(manifest);
  const losesFields = ({ role }: Manager): boolean =>
    role === "superseded" ? call.removes !== undefined : role === "other" && call.removes === "others";
  const stayingItems = new Set(
    managers
      .filter((manager) => !isOwn(manager) && !losesFields(manager))
      .flatMap(({ paths }) => paths.filter((path) => isListItem(path) && !isSetBy(manifest, path)))
      .map(pathKey),
  );

  return (manager, path) => {
    if (startsWith(path, requestPath)) return true;
    if (isSetBy(manifest, path)) return isOwn(manager);
    if (displaced.some((start) => startsWith(path, start))) return true;
    if (isRunningState(path)) return false;
    if (manager.role === "applier") return true;

    // Somebody else's sidecar needs its image, even if the bot has set it.
    const isInStayingItem = withParents(path).some((parent) => stayingItems.has(pathKey(parent)));
    return losesFields(manager) && !isSafeguard(path) && !isInStayingItem;
  };
}

/** Returns the managedFields with the taken fields moved to `applyManager`, or null if they are like that already. */
export function managedFieldsAfterTakeover(live: JsonObject, call: ApplyCall): readonly JsonObject[] | null {
  const { shares, apiVersion, owned } = planTakeover(live, call);
  const ours = shares.find(isApplyManager);
  const others = shares.filter((share) => share !== ours);
  const donor = others.find(({ taken }) => taken.length > 0);
  const isSettled =
    donor === undefined && (ours?.kept ?? []).length === 0 && owned.length === (ours?.paths.length ?? 0);
  if (isSettled) return null;

  const { subresource: _none, ...base } = (ours ?? donor ?? others[0])?.entry ?? {};
  const joined = { ...base, manager: applyManager, operation: "Apply", apiVersion };
  // What an applier keeps is running state. Without an owner, that stays as it is.
  const rest = others.filter(({ role }) => role !== "applier").map(({ entry, kept }) => ({ entry, paths: kept }));
  const entries = [
    { entry: joined, paths: [requestPath, ...owned.filter((path) => !startsWith(path, lastAppliedPath))] },
    ...withHolder(withHolder(rest, live, annotationHolder(joined)), live, restartHolder(joined)),
  ];
  return entries
    .filter(({ paths }) => paths.length > 0)
    .map(({ entry, paths }) => ({ ...entry, fieldsV1: toFields(paths) }));
}

interface Entry {
  readonly entry: JsonObject;
  readonly paths: readonly OwnedPath[];
}

interface Holder {
  readonly entry: JsonObject;
  readonly path: OwnedPath;
}

const annotationHolder = (joined: JsonObject): Holder => ({
  entry: { ...joined, manager: annotationManager },
  path: lastAppliedPath,
});

const restartHolder = (joined: JsonObject): Holder => ({
  entry: { ...joined, manager: fieldManager, operation: "Update" },
  path: restartPath,
});

/** Gives an annotation an owner if it has none. The server removes a map in which nobody owns anything. */
function withHolder(entries: readonly Entry[], live: JsonObject, { entry, path }: Holder): readonly Entry[] {
  const isHeld = entries.some(({ paths }) => paths.some((owned) => startsWith(owned, path)));
  if (isHeld || valueAtPath(live, path) === undefined) return entries;

  const identity = ["manager", "operation", "apiVersion", "subresource"];
  const same = entries.find((other) => identity.every((key) => other.entry[key] === entry[key]));
  const holder = { entry: same?.entry ?? entry, paths: [...(same?.paths ?? []), path] };
  return [...entries.filter((other) => other !== same), holder];
}

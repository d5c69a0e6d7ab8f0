// Sorts the field managers of an object by what an `apply` may do with their fields.

import { type Json, type JsonObject, listAt, mapAt, textAt } from "../core/json/json.ts";
import { fieldManager } from "../core/kube/kube.ts";
import { listPaths, type OwnedPath, toPath } from "./field-sets.ts";
import {
  appKindOfManager,
  isControllerManager,
  isHelmManager,
  isInteractiveManager,
  isOperatorManager,
} from "./manager-names.ts";
import { lastAppliedAnnotation } from "./normalise.ts";
import { owns } from "./owned-fields.ts";
import { annotationManager } from "./writers.ts";

/**
 * The field manager of every `apply`. Only under this name does the API server compare with the last-applied
 * annotation, keep it current, and let kubectl's next apply continue from ours (apimachinery,
 * managedfields/internal/lastapplied*.go).
 */
export const applyManager = "kubectl";

export const lastAppliedPath: OwnedPath = toPath("metadata", "annotations", lastAppliedAnnotation);

type ManagerRole =
  /** An earlier apply, by the bot or by kubectl. */
  | "applier"
  /** Another request of the bot, `kubectl create` or `kubectl rollout undo`. The next manifest supersedes them. */
  | "superseded"
  /** An edit by hand, or another pipeline. */
  | "other"
  /** Helm, Argo CD or Flux. Without their fields, they would no longer recognize the object. */
  | "deployer"
  /** A controller or an operator. */
  | "controller";

export interface Manager {
  readonly entry: JsonObject;
  readonly name: string;
  readonly role: ManagerRole;
  readonly paths: readonly OwnedPath[];
}

export const isApply = (entry: Json): boolean => textAt(entry, "operation") === "Apply";

/** Whether an apply treats the manager's fields as its own. */
export const isOwn = ({ role }: Manager): boolean => role === "applier" || role === "superseded";

export function listManagers(object: JsonObject): readonly Manager[] {
  return listAt(object, "metadata", "managedFields").map((entry) => ({
    entry: mapAt(entry),
    name: textAt(entry, "manager"),
    role: roleOf(entry, object),
    paths: listPaths(mapAt(entry, "fieldsV1")),
  }));
}

function roleOf(entry: Json, object: JsonObject): ManagerRole {
  const name = textAt(entry, "manager");
  const subresource = textAt(entry, "subresource");
  if (subresource === "scale") return name === fieldManager ? "superseded" : foreignRole(name, object);
  if (subresource !== "" || name === annotationManager) return "controller";

  // Earlier releases applied under the bot's own name.
  if (isApply(entry)) return name === applyManager || name === fieldManager ? "applier" : foreignRole(name, object);
  if (name === "kubectl-client-side-apply" || wroteLastApplied(name, object)) return "applier";
  // Of kubectl's updates, only `rollout undo` has the bare name.
  if (name === fieldManager || name === "kubectl") return "superseded";
  // No undo can bring back a Secret's values, and `edit` sends only those that changed.
  if (name === "kubectl-create" && object.kind !== "Secret") return "superseded";
  return foreignRole(name, object);
}

const entriesOf = (name: string, object: JsonObject): readonly Json[] =>
  listAt(object, "metadata", "managedFields").filter((entry) => textAt(entry, "manager") === name);

/** A client-side apply may have any name. Source: client-go util/csaupgrade. */
const wroteLastApplied = (name: string, object: JsonObject): boolean =>
  name !== fieldManager &&
  entriesOf(name, object).some((entry) => !isApply(entry) && owns(mapAt(entry, "fieldsV1"), lastAppliedPath));

function foreignRole(name: string, object: JsonObject): ManagerRole {
  if (isHelmManager(name) || appKindOfManager(name) !== null) return "deployer";
  if (isInteractiveManager(name)) return "other";

  const reconciles = entriesOf(name, object).some(
    (entry) =>
      textAt(entry, "subresource") === "status" ||
      Object.hasOwn(mapAt(entry, "fieldsV1", "f:metadata"), "f:ownerReferences"),
  );
  return reconciles || isControllerManager(name) || isOperatorManager(name) ? "controller" : "other";
}

/** Under another name, a conflict means that the value is not that of the manager's last manifest. */
const ownNames: ReadonlySet<string> = new Set([fieldManager, "kubectl", "kubectl-create", "kubectl-client-side-apply"]);

/** Whether nobody need be asked about a conflict. `owner` is the server's text, such as `"kubectl" using apps/v1`. */
export function isOwnConflict(live: JsonObject, owner: string): boolean {
  return listManagers(live)
    .filter((manager) => isOwn(manager) && ownNames.has(manager.name))
    .some(({ entry, name }) => {
      const subresource = textAt(entry, "subresource");
      const writer = subresource === "" ? `"${name}"` : `"${name}" with subresource "${subresource}"`;
      return isApply(entry) ? owner === writer : owner.startsWith(`${writer} using `);
    });
}

/** Extracts the manager's name from text such as `"kubectl-edit" using apps/v1`. */
export function formatFieldManager(owner: string): string {
  const name = /^"([^"]*)"/.exec(owner)?.[1] ?? owner;
  return name === fieldManager ? "an earlier request here" : name;
}

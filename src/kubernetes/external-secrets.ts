// Reads the sync status and policies of an ExternalSecret.
// Source: External Secrets, pkg/controllers/externalsecret/externalsecret_controller.go.
import { at, type JsonObject, textAt } from "../core/json/json.ts";
import { formatCondition } from "./cert-manager.ts";
import { findCondition, isTrue } from "./find-condition.ts";

export const externalSecretKind = "externalsecrets.external-secrets.io";

export const targetSecretName = (external: JsonObject): string =>
  textAt(external, "spec", "target", "name") || textAt(external, "metadata", "name");

/** With `target.manifest` it fills an object of another kind, such as a ConfigMap. */
const targetKind = (external: JsonObject): string => textAt(external, "spec", "target", "manifest", "kind") || "Secret";

export const fillsSecret = (external: JsonObject): boolean => targetKind(external) === "Secret";

export const formatTarget = (external: JsonObject): string => `${targetKind(external)} ${targetSecretName(external)}`;

/** It is also Ready when the store returned nothing. Only the reason, or the message for a retained Secret, shows that. */
export function isSynced(external: JsonObject): boolean {
  const ready = findCondition(external, "Ready");
  return (
    isTrue(external, "Ready") &&
    ["SecretSynced", "ResourceSynced"].includes(textAt(ready, "reason")) &&
    /^((secret|resource) (was )?synced)?$/i.test(textAt(ready, "message"))
  );
}

const readyWithoutSync = [
  [/retained due to DeletionPolicy/i, "the store returned nothing, and the old value was retained"],
  [/deleted due to DeletionPolicy/i, "the store returned nothing, and the Secret was deleted"],
  [/not be created due to CreationPolicy/i, "the Secret does not exist, and creationPolicy Merge does not create it"],
] as const;

/** Why it is not synced, without a full stop. */
export function syncProblem(external: JsonObject): string {
  const message = formatCondition(external, "Ready");
  return readyWithoutSync.find(([pattern]) => pattern.test(message))?.[1] ?? message;
}

/** Warns of what a refresh destroys if the store has lost a value. With Merge, the status still reports it as synced. */
export function deletionWarnings(external: JsonObject): readonly string[] {
  const policy = textAt(external, "spec", "target", "deletionPolicy");
  const secret = `the ${formatTarget(external)} (deletionPolicy: ${policy})`;
  if (policy === "Delete") return [`If the store returns nothing, External Secrets deletes ${secret}.`];
  return policy === "Merge" ? [`Keys that the store does not return are removed from ${secret}.`] : [];
}

/** The setting that keeps new values out of the Secret, if there is one. */
export function checkRefreshable(external: JsonObject): string | null {
  if (textAt(external, "spec", "target", "creationPolicy") === "None") return "its creationPolicy is None";
  if (textAt(external, "status", "syncedResourceVersion") === "") return null;
  if (at(external, "spec", "target", "immutable") === true) return "its target is immutable";
  const policy = textAt(external, "spec", "refreshPolicy");
  if (policy === "CreatedOnce") return "its refreshPolicy is CreatedOnce";
  const isZero = /^0[^1-9]*$/.test(textAt(external, "spec", "refreshInterval"));
  return isZero && policy !== "OnChange" ? "its refreshInterval is 0" : null;
}

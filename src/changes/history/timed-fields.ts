// Compares the fields of timed edits with each other and with an object, and names them for people.

import { isJsonObject, type Json } from "../../core/json/json.ts";
import { type Edit, type FieldPath, startsWith } from "../../core/records/edit.ts";
import { findCommit } from "../../core/records/git.ts";
import { releaseIn } from "../../core/records/helm.ts";
import type { Plan } from "../../core/records/plan.ts";
import type { OwnerName } from "../../core/records/timed-edit.ts";
import { visible } from "../../core/text/visible.ts";
import { isSameValue, valueAt } from "../../kubernetes/edits.ts";

export const overlaps = (a: FieldPath, b: FieldPath): boolean => startsWith(a, b) || startsWith(b, a);

/** The server stores a variable with an empty value without that value. */
function asStored(path: FieldPath, value: Json | undefined): Json | undefined {
  if (!path.slice(0, -1).includes("env")) return value;
  if (value === "") return undefined;
  return isJsonObject(value) ? Object.fromEntries(Object.entries(value).filter(([, field]) => field !== "")) : value;
}

export const isSame = (path: FieldPath, a: Json | undefined, b: Json | undefined): boolean =>
  isSameValue(path, asStored(path, a), asStored(path, b));

export const hasTemporaryValue = (object: Json, { path, after }: Edit): boolean =>
  isSame(path, valueAt(object, path), after);

export const hasOriginalValue = (object: Json, { path, before }: Edit): boolean =>
  isSame(path, valueAt(object, path), before);

export function findOwner({ changes }: Pick<Plan, "changes">): OwnerName {
  if (findCommit(changes) !== undefined) return "git";
  return releaseIn(changes) === undefined ? "cluster" : "helm";
}

export const ownerTitles = { cluster: "the cluster", git: "Git", helm: "Helm" } as const;

/** `LOG_LEVEL of app`, `limits.memory of app`, `minReplicas`. */
export function formatField({ path }: Pick<Edit, "path">): string {
  const index = path.findIndex((step) => typeof step === "object");
  const steps = path.map((step) => (typeof step === "object" ? step.name : String(step)));
  if (index === -1 || index === path.length - 1) return visible(steps.at(-1) ?? "");
  const inner = steps.slice(index + 1, path.at(-1) === "value" ? -1 : undefined);
  return visible(`${(inner.length > 1 ? inner.slice(1) : inner).join(".")} of ${steps[index]}`);
}

export const formatFields = (fields: readonly Pick<Edit, "path">[]): string => fields.map(formatField).join(", ");

/** `names` are those of `formatField`. */
export function formatLeftAlone(names: readonly string[], owner: OwnerName): string {
  const check = owner === "cluster" ? "" : ` Check that ${ownerTitles[owner]} has the value that you want.`;
  return `Somebody has changed ${names.join(", ")} since, so the bot leaves that as it is.${check}`;
}

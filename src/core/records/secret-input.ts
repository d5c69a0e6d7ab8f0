// Tells whether a plan's command holds secret values, and which of its commands the store still has.
import { sameJson } from "../json/digest.ts";
import { at, isJsonObject, type Json } from "../json/json.ts";
import { hasHiddenValues } from "../secrets/hidden-values.ts";
import { hasRedactedText } from "../secrets/secret-tag.ts";
import type { PreviewedChange } from "./object-change.ts";
import type { EffectChange, Invocation, Plan, PlannedChange } from "./plan.ts";

/** Every change that takes a document calls it this. A manifest may hold anything, so the store keeps none. */
export const hasManifest = ({ args }: Invocation): boolean => args.manifest !== undefined;

export const isSecret = ({ object: { kind } }: PreviewedChange): boolean => kind.kind === "Secret" && kind.group === "";

export function sendsSecretData(change: PreviewedChange): boolean {
  if (!isSecret(change)) return false;
  const { body } = change.call;
  return isJsonObject(body) && ("data" in body || "stringData" in body);
}

/** A built-in system takes secret values only in a manifest. */
export const isSecretEffect = (change: EffectChange): boolean => change.plugin !== undefined && hasHiddenValues(change);

/** Whether its command may spell a secret value. Such a command is offered to nobody, and is erased at the request's end. */
export const hasSecretInput = ({ changes }: Pick<Plan, "changes">): boolean => changes.some(writesSecret);

function writesSecret(change: PlannedChange): boolean {
  if (change.kind === "effect") return isSecretEffect(change);
  if (change.kind !== "object" || change.after === null) return false;
  if (isSecret(change)) return sendsSecretData(change) || !sameJson(dataOf(change.before), dataOf(change.after));
  if (change.shown === undefined) return false;

  const known = new Set([...listTexts(change.before), ...listTexts(change.shown.after)]);
  return listTexts(change.after).some((text) => !known.has(text));
}

const dataOf = (secret: Json): Json => at(secret, "data") ?? null;

function listTexts(value: Json): readonly string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(listTexts) : [];
}

/** Whether the store has erased or redacted the arguments of this command of the plan, so that it can't be run. */
export function isErasedCommand(plan: Pick<Plan, "isRedacted">, { args }: Invocation): boolean {
  return plan.isRedacted === true && (Object.keys(args).length === 0 || hasRedactedText(args));
}

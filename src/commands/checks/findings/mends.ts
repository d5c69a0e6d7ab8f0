// How findings name objects, in sentences and in the commands of their buttons.

import type { Json } from "../../../core/json/json.ts";
import { type Locator, typedName } from "../../../core/kube/kube.ts";
import type { ByHand, Checking, Mend } from "../../../core/verbs/check.ts";
import { isPastable } from "../../diagnose/pastable.ts";

export function placeText(target: Checking["target"]): string {
  if (target.kind === "everything") return "";
  return `${target.cluster}:${target.kind === "namespace" ? `${target.namespace}/` : ""}`;
}

export const shortName = ({ namespace, name }: Pick<Locator, "namespace" | "name">): string =>
  namespace ? `${namespace}/${name}` : name;

export const titleOf = (ref: Locator): string => `${ref.kind.kind} ${shortName(ref)}`;

/** Names of roles and bindings may hold anything, and must not put words into somebody else's command. */
export const isPlain = (name: string): boolean => /^[a-z0-9]([a-z0-9.:-]{0,251}[a-z0-9])?$/.test(name);

export function describeMend(ref: Locator): Mend {
  if (isPlain(ref.name)) return { label: "Describe", command: `describe ${typedName(ref)}` };
  const where = ref.namespace === null ? "" : ` -n ${ref.namespace}`;
  return { label: "List them", command: `get ${ref.kind.resource}.${ref.kind.group}${where} --cluster ${ref.cluster}` };
}

/** Longer commands nobody reads before pasting them. */
const mostLetters = 700;

/** `says` has no full stop. Without a command that is safe to paste, the sentence stands alone. */
export function byHand(says: string, paste: string | null): ByHand {
  const isSafe =
    paste !== null && paste.length <= mostLetters && !paste.includes("`") && isPastable({ kind: "edit", says, paste });
  return isSafe ? { says: `${says}:`, paste } : { says: `${says}.` };
}

export function patchCommand(ref: Locator, type: "merge" | "strategic" | "json", patch: Json): string | null {
  const body = JSON.stringify(patch);
  if (!isPlain(ref.name) || body.includes("'")) return null;
  const where = ref.namespace === null ? "" : ` -n ${ref.namespace}`;
  return `kubectl patch ${ref.kind.singular} ${ref.name}${where} --type ${type} -p '${body}'`;
}

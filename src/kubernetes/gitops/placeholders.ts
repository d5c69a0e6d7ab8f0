// Stands in for a Flux variable that a Secret may set, and for what KSOPS would decrypt. The bot reads neither.
// Substitution is the last step of a render, and no app is rendered from a definition that holds a
// placeholder. So no template can encode or cut one, and a search for its text finds them all.
import { hash } from "node:crypto";
import type { Json } from "../../core/json/json.ts";

export interface Placeholder {
  readonly variable: string;
  /** The names of the Secrets that may set it. */
  readonly secrets: readonly string[];
  /** It is a value of an encrypted object, or the hash in its name. `secrets` then names that object. */
  readonly isEncrypted?: true;
}

/** It has only characters that are safe in any YAML scalar. A Secret's name has no underscore. */
const pattern = /__(?:unread|encrypted)__(\w+?)__in__([a-z\d._-]+?)__[\da-f]{12}__/g;

/** The same inputs give the same text, so two renders differ only where their files do. */
export const formatPlaceholder = ({ variable, secrets }: Placeholder, inputs: string): string =>
  `__unread__${variable}__in__${secrets.join("_")}__${hash("sha256", inputs).slice(0, 12)}__`;

export const formatEncrypted = (part: "VALUE" | "HASH", object: string, inputs: string): string =>
  `__encrypted__${part}__in__${object.replaceAll(/[^a-z\d.-]/g, "-")}__${hash("sha256", inputs).slice(0, 12)}__`;

/** Returns the first one in a value or in its keys. */
export function findPlaceholder(value: Json | undefined): Placeholder | null {
  const [match] = (typeof value === "string" ? value : JSON.stringify(value ?? null)).matchAll(pattern);
  if (match === undefined) return null;
  const found = { variable: match[1] ?? "", secrets: match[2]?.split("_") ?? [] };
  return match[0].startsWith("__encrypted") ? { ...found, isEncrypted: true } : found;
}

export const describePlaceholder = ({ variable, secrets, isEncrypted }: Placeholder): string =>
  isEncrypted
    ? `${variable === "HASH" ? "the hash in the name" : "a value"} of ${secrets.join()} comes from an encrypted file, which the bot never decrypts`
    : `the variable ${variable} may come from Secret ${secrets.join(" or ")}, which the bot never reads`;

/** Writes each one as the files do. */
export const withVariableNames = (text: string): string => text.replaceAll(pattern, (_, name) => `$\{${name}}`);

/** Returns the texts around the placeholders. */
export const splitAtPlaceholders = (text: string): readonly string[] =>
  text.split(pattern).filter((_, index) => index % 3 === 0);

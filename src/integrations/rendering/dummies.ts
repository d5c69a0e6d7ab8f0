// Gives kustomize dummies for encrypted values. In its output they become placeholders, as do the hashes made from them.
import { hash } from "node:crypto";
import { type Json, textAt } from "../../core/json/json.ts";
import { withoutHash } from "../../core/kube/generated-name.ts";
import { formatEncrypted } from "../../kubernetes/gitops/placeholders.ts";
import type { Work } from "./work.ts";

/** A dummy, plain or in Base64 → its placeholder. */
export type Dummies = Map<string, string>;

/** `ZHVtbXl4` is `dummyx` in Base64. A dummy is short, because kustomize breaks long Base64 into lines. */
const dummyPattern = /dummyx[\da-f]{24}|ZHVtbXl4\w{32}/g;

/** The dummy changes with the ciphertext, so two renders differ where their files do. */
export function addDummy(dummies: Dummies, objectName: string, ciphertext: Json): string {
  const dummy = `dummyx${hash("sha256", JSON.stringify([objectName, ciphertext])).slice(0, 24)}`;
  for (const form of [dummy, btoa(dummy)]) dummies.set(form, formatEncrypted("VALUE", objectName, dummy));
  return dummy;
}

export async function withPlaceholders(
  work: Work,
  dummies: Dummies,
  documents: readonly string[],
): Promise<readonly string[]> {
  if (dummies.size === 0) return documents;
  const hashes = new Map<string, string>();
  for (const text of documents.filter((document) => document.search(dummyPattern) !== -1)) {
    const name = textAt(await work.yaml.map(text, "a rendered object"), "metadata", "name");
    const plainName = withoutHash(name);
    if (plainName !== name) hashes.set(name.slice(plainName.length + 1), formatEncrypted("HASH", plainName, name));
  }
  const pattern = new RegExp([dummyPattern.source, ...hashes.keys()].join("|"), "g");
  return documents.map((text) => text.replaceAll(pattern, (found) => dummies.get(found) ?? hashes.get(found) ?? found));
}

// Replaces secrets with tags on both sides of a diff, for display only. Stored, hashed and sent data stays exact.

import { randomBytes } from "node:crypto";
import type { Json, JsonObject } from "../core/json/json.ts";
import { maskSides, maskStored } from "../core/secrets/mask-by-origin.ts";
import { diffTags } from "../core/secrets/secret-tag.ts";
import { tagSecret } from "./redact.ts";

/** Each process has one key, so that no code can show a diff without it. It is random until the bot sets its own. */
let processKey: Uint8Array | null = null;

/**
 * With the bot's kept key, a card and its form have the same tags on every replica and after a restart. Set it before
 * any card is drawn, since a plan keeps the tags that it was first shown with.
 */
export function setDiffTagKey(key: Uint8Array): void {
  processKey = key;
}

export const diffMask = (name: string) => diffTags(tagKey(), name);

/** Redacts the named thing as it is, and as a requester wants it. A secret that changes gets a different tag. */
export function redactSides<B extends Json, A extends Json>(name: string, stored: B, wanted: A) {
  const { before, after } = maskSides(stored, wanted, diffMask(name));
  return { before, after };
}

/** Redacts what a requester wrote. */
export const redactSide = <T extends Json>(name: string, side: T): T => redactSides(name, null, side).after;

/** Redacts what no requester wrote. */
export const redactStored = <T extends Json>(name: string, side: T): T => maskStored(side, diffMask(name));

/** The same for a manifest that no cluster has returned: a Secret in it still has its values. */
export function redactManifest(name: string, manifest: JsonObject): JsonObject {
  return redactSide(name, tagSecret(manifest, tagKey()));
}

/** In the bot's configuration only runbooks hold objects for a cluster. Elsewhere approvers must read keys such as `credential`. */
export function withoutRunbookSecrets(config: JsonObject): JsonObject {
  const { runbooks } = config;
  return runbooks === undefined ? config : { ...config, runbooks: redactSide("runbooks", runbooks) };
}

function tagKey(): Uint8Array {
  processKey ??= randomBytes(32);
  return processKey;
}

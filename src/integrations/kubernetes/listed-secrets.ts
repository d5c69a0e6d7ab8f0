// Masks the Secrets of a listing, of which there may be thousands, without keeping all their values in memory.

import { mapAt } from "../../core/json/json.ts";
import { tagSecret } from "../../kubernetes/redact.ts";
import { type KnownSecrets, knownSecrets } from "../../kubernetes/redact-known.ts";
import type { MaskSecrets } from "./write.ts";

/** A known value is kept in about twenty encodings. */
const maxLearnedChars = 1_000_000;

/** A value is always hidden in its own Secret. In the other objects, it is hidden while there is room. */
export function listedSecretsMask(key: Uint8Array, known: KnownSecrets): MaskSecrets {
  let learnedChars = 0;
  return (object) => {
    if (tagSecret(object, key) === object) return object;
    const { length } = JSON.stringify(mapAt(object, "data"));
    if (learnedChars + length <= maxLearnedChars) {
      learnedChars += length;
      known.learn(object);
    }
    return knownSecrets(key).hide(object);
  };
}

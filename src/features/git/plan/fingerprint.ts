// Hashes all that an app renders, so that an approval is bound to it without a copy of its Secrets.

import { createHmac } from "node:crypto";
import { canonicalJson } from "../../../core/json/digest.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";

/** The order of the objects does not matter. */
export function fingerprintOf(objects: readonly KubeObject[], key: string): string {
  const hash = createHmac("sha256", key);
  for (const text of objects.map(canonicalJson).sort()) hash.update(`${text}\n`);
  return hash.digest("hex");
}

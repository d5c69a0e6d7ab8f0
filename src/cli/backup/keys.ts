// Handles the keys that a backup leaves out: exports them as a Kubernetes Secret, and compares them with a restored store.
import { createPrivateKey, createPublicKey } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type KeyName, keyNames, lostText, missingKeys } from "../../core/files/lost-keys.ts";
import { fingerprintOf } from "../../store/key-fingerprint.ts";
import { formerRequestsKeys, readKey } from "../../store/keys.ts";
import type { CheckedBackup } from "./check.ts";

const keysSecretName = "countersign-keys";
export const savedKeyFiles: readonly string[] = [...keyNames, "audit.vkey"];

/** Formats the keys as the chart's `keys.secret` mounts them. The image has no tar, so kubectl cp can't fetch the files. */
export function keysAsSecret(directory: string): string {
  const missing = missingKeys(directory, keyNames);
  if (missing.length > 0) throw new Error(lostText({ directory }, missing));
  const files = savedKeyFiles.map((name) => [name, readFileSync(join(directory, "keys", name), "base64")]);
  const secret = {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: keysSecretName },
    data: Object.fromEntries(files),
  };
  return `${JSON.stringify(secret, null, 2)}\n`;
}

export interface KeyProblems {
  readonly missing: readonly KeyName[];
  /** The keys that differ from those that the backup was written with. The store has no fingerprint of secret-tags.key. */
  readonly different: readonly KeyName[];
  /** The backup's requests.key was replaced since, and is still there. */
  readonly hasFormerKey: boolean;
}

export function keyProblems(directory: string, { verifier, settings }: CheckedBackup): KeyProblems {
  const missing = missingKeys(directory, keyNames);
  const [key, fingerprint] = [readKey(directory, "requests.key"), settings.get("requests-key")];
  const matchesBackup: Readonly<Record<KeyName, boolean>> = {
    "requests.key": key !== null && (fingerprint === undefined || fingerprint === fingerprintOf(key)),
    "secret-tags.key": readKey(directory, "secret-tags.key") !== null,
    "audit.pem": readPublicKey(join(directory, "keys", "audit.pem"))?.equals(verifier.publicKey) === true,
  };
  const different = keyNames.filter((name) => !missing.includes(name) && !matchesBackup[name]);
  const formerKeys = different.includes("requests.key") ? formerRequestsKeys(directory) : [];
  return { missing, different, hasFormerKey: formerKeys.some((former) => fingerprintOf(former) === fingerprint) };
}

function readPublicKey(file: string): ReturnType<typeof createPublicKey> | null {
  try {
    return createPublicKey(createPrivateKey(readFileSync(file, "utf8")));
  } catch {
    return null;
  }
}

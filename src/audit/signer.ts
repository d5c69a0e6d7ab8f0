// Loads the audit log's signing key, or creates it at the first start and writes its public key for verifiers.
import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import { readOrCreateFile } from "../core/files/read-or-create.ts";
import type { RandomBytes } from "../core/ids.ts";
import { createVerifier, formatVkey, isKeyName, parseVkey, type Signer } from "./note.ts";

export interface SignerFiles {
  /** The data directory's `keys/`. */
  readonly folder: string;
  readonly random: RandomBytes;
  /** `NAME+ID` of the key that signed the log so far. A lost public key file is restored with that name. */
  readonly signedBy?: string | null;
}

/**
 * Reads `audit.pem` (PKCS #8, mode 0600) and `audit.vkey` (public), or makes both. The log's name is chosen then, once:
 * it is the origin of every checkpoint. Throws when the two files do not belong together.
 */
export function openSigner({ folder, random, signedBy = null }: SignerFiles): Signer {
  const { secret, open } = keyFiles(folder);
  // The public key is written last. If it is missing, the first start was interrupted and nothing is signed yet. If it
  // exists, a new key would differ from the one that verifiers know.
  const make = existsSync(open) ? throwMissingKey : newKey;
  const privateKey = createPrivateKey(readOrCreateFile(secret, { mode: 0o600, make }));
  const verifier = parseVkey(
    readOrCreateFile(open, { mode: 0o644, make: () => buildVkey(privateKey, { random, signedBy }) }),
  );
  if (verifier === null || !isKeyName(verifier.name))
    throw new Error(`${open} is not a vkey: restore it from the saved keys`);
  if (!createPublicKey(privateKey).equals(verifier.publicKey)) {
    throw new Error(`${open} is not the public key of ${secret}: restore both from the same backup`);
  }
  return { ...verifier, privateKey };
}

/** Used when the private key is permanently lost. The public key still verifies old signatures, so it is renamed and kept. */
export function setPublicKeyAside(folder: string, now: number): void {
  const { secret, open } = keyFiles(folder);
  if (existsSync(secret) || !existsSync(open)) return;
  renameSync(open, `${open}.until-${new Date(now).toISOString().replaceAll(":", "-")}`);
}

function keyFiles(folder: string): { readonly secret: string; readonly open: string } {
  return { secret: join(folder, "audit.pem"), open: join(folder, "audit.vkey") };
}

function throwMissingKey(): never {
  throw new Error("audit.pem, the private key of audit.vkey, is missing: restore both from the same backup");
}

function newKey(): string {
  return generateKeyPairSync("ed25519").privateKey.export({ format: "pem", type: "pkcs8" }).toString();
}

function buildVkey(privateKey: KeyObject, { random, signedBy }: Omit<Required<SignerFiles>, "folder">): string {
  const publicKey = createPublicKey(privateKey);
  const [name = "", id] = signedBy?.split("+") ?? [];
  const former = isKeyName(name) ? createVerifier(name, publicKey) : null;
  if (former !== null && former.id === id) return `${formatVkey(former)}\n`;
  return `${formatVkey(createVerifier(`countersign.dev/log/${Buffer.from(random(8)).toString("hex")}`, publicKey))}\n`;
}

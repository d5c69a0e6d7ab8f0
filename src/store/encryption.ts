// Encrypts and decrypts stored values with AES-256-GCM.
import { createCipheriv, createDecipheriv } from "node:crypto";
import { free, toText } from "../core/free-buffer.ts";
import type { RandomBytes } from "../core/ids.ts";

export interface Encryptor {
  readonly key: Uint8Array;
  readonly random: RandomBytes;
}

export interface StoreKeys extends Encryptor {
  /** The key of the tags in redacted records. */
  readonly tagKey: () => Uint8Array;
}

const nonceBytes = 12;
const tagBytes = 16;

export type Encoding = "base64" | "hex";

/**
 * `aad` is the associated data: the result decrypts only with the same value. An output can have megabytes, so each
 * copy of it is freed at once.
 */
export function encrypt(aad: string, text: string, encryptor: Encryptor, encoding: Encoding = "base64"): string {
  return toText(encryptBytes(aad, text, encryptor), encoding);
}

/** Uses hexadecimal, so that a search of a dump for token prefixes never matches by chance. */
export function encryptHex(aad: string, text: string, encryptor: Encryptor): string {
  return encrypt(aad, text, encryptor, "hex");
}

export function decryptHex(aad: string, sealed: string, key: Uint8Array): string | null {
  return decrypt(aad, sealed, key, "hex");
}

/** Returns null if the associated data or the key does not match. */
export function decrypt(aad: string, sealed: string, key: Uint8Array, encoding: Encoding = "base64"): string | null {
  const bytes = Buffer.from(sealed, encoding);
  const plain = decryptBytes(aad, bytes, key);
  free(bytes);
  return plain === null ? null : toText(plain, "utf8");
}

export function decryptBytes(aad: string, bytes: Uint8Array, key: Uint8Array): Buffer | null {
  const end = bytes.length - tagBytes;
  if (end < nonceBytes) return null;
  const decipher = createDecipheriv("aes-256-gcm", key, bytes.subarray(0, nonceBytes), { authTagLength: tagBytes });
  decipher.setAAD(Buffer.from(aad));
  decipher.setAuthTag(bytes.subarray(end));
  try {
    // GCM returns all of the text here, and `final` only checks the tag.
    const plain = decipher.update(bytes.subarray(nonceBytes, end));
    decipher.final();
    return plain;
  } catch {
    return null;
  }
}

/** Returns the nonce, the ciphertext and the tag. Text is encrypted as UTF-8. */
export function encryptBytes(aad: string, plain: Uint8Array | string, { key, random }: Encryptor): Buffer {
  const nonce = random(nonceBytes);
  const cipher = createCipheriv("aes-256-gcm", key, nonce, { authTagLength: tagBytes });
  cipher.setAAD(Buffer.from(aad));

  const encrypted = typeof plain === "string" ? cipher.update(plain, "utf8") : cipher.update(plain);
  const whole = Buffer.concat([nonce, encrypted, cipher.final(), cipher.getAuthTag()]);
  free(encrypted);
  return whole;
}

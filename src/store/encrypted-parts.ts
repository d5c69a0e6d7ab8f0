// Stores a record as JSON whose field `encrypted` has the parts that may hold secrets. The rest can be read without the key.
import { decryptHex, type Encryptor, encryptHex } from "./encryption.ts";

interface Split {
  /** What is left of the record if the key is lost. */
  readonly clear: object;
  /** These fields replace those of `clear`. */
  readonly parts: object;
}

/** `context` is the associated data, so that the parts can't be decrypted as another record's. */
export function encryptParts(context: string, { clear, parts }: Split, encryptor: Encryptor): string {
  return JSON.stringify({ ...clear, encrypted: encryptHex(context, JSON.stringify(parts), encryptor) });
}

export function decryptParts<T>(context: string, body: string, key: Uint8Array): { record: T; isWhole: boolean } {
  const { encrypted, ...clear } = JSON.parse(body) as { readonly encrypted?: string };
  const parts = encrypted === undefined ? "{}" : decryptHex(context, encrypted, key);
  return { record: { ...clear, ...JSON.parse(parts ?? "{}") } as T, isWhole: parts !== null };
}

// Loads or creates the key that encrypts plans. It is kept next to the database, never in it.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { readOrCreateFile } from "../core/files/read-or-create.ts";
import type { RandomBytes } from "../core/ids.ts";

const keyBytes = 32;

/** Reads `keys/requests.key`, or makes it with mode 0600. Throws when the file does not hold a key. */
export function requestsKey(directory: string, random: RandomBytes): Uint8Array {
  return loadOrCreateKey(directory, "requests.key", random);
}

/** Reads `keys/NAME`, or makes it with mode 0600. Throws when the file does not hold a key. */
export function loadOrCreateKey(directory: string, name: string, random: RandomBytes): Uint8Array {
  const file = keyFile(directory, name);
  const make = (): string => `${Buffer.from(random(keyBytes)).toString("base64")}\n`;
  const key = parse(readOrCreateFile(file, { mode: 0o600, make }));
  if (key !== null) return key;
  throw new Error(`${file} is not a key of ${keyBytes} bytes: restore the file from the saved keys`);
}

/** Reads the key without creating it. Returns null if the file is missing or does not hold a key. */
export function readKey(directory: string, name: string): Uint8Array | null {
  const file = keyFile(directory, name);
  return existsSync(file) ? parse(readFileSync(file, "utf8")) : null;
}

/** The keys that `accept keys requests.key --replace` has set aside. Recordings are not encrypted again, so they are read with these too. */
export function formerRequestsKeys(directory: string): readonly Uint8Array[] {
  const names = readdirSync(join(directory, "keys")).filter((name) => name.startsWith("requests.key.until-"));
  return names.flatMap((name) => readKey(directory, name) ?? []);
}

/** Returns a reader of the key whose tags cards show. The bot makes that key only after it has opened the store. */
export function tagKeyReader(directory: string, fallback: Uint8Array): () => Uint8Array {
  let key: Uint8Array | null = null;
  return () => {
    key ??= readKey(directory, "secret-tags.key");
    return key ?? fallback;
  };
}

function keyFile(directory: string, name: string): string {
  return join(directory, "keys", name);
}

function parse(text: string): Uint8Array | null {
  const key = Buffer.from(text.trim(), "base64");
  return key.length === keyBytes ? key : null;
}

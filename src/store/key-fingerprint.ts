// Stores the fingerprint of the key that encrypts requests, so that a different key is noticed at start-up.

import { createHash } from "node:crypto";
import {
  acceptedKeys,
  acceptKeysCommand,
  formatAcceptanceMismatch,
  type KeyLocation,
  mustHaveKeys,
  putBackText,
} from "../core/files/lost-keys.ts";
import type { RandomBytes } from "../core/ids.ts";
import type { Log } from "../core/ports/log.ts";
import { encryptAgain } from "./encrypt-again.ts";
import { decrypt, decryptHex, type StoreKeys } from "./encryption.ts";
import { tokenContext } from "./grant-tokens.ts";
import { formerRequestsKeys, requestsKey, tagKeyReader } from "./keys.ts";
import type { Send, Session } from "./session.ts";
import type { StatementResult } from "./worker-messages.ts";

export interface KeyContext extends KeyLocation {
  readonly random: RandomBytes;
  readonly log: Log;
}

const pageSize = 100;

export async function loadStoreKeys(session: Session, context: KeyContext): Promise<StoreKeys> {
  const key = await loadStoreKey(session, context);
  return { key, random: context.random, tagKey: tagKeyReader(context.directory, key) };
}

/**
 * Returns the key. A store without a fingerprint creates a key or adopts the existing file. The fingerprint is saved
 * only once the key decrypts all waiting values, so that the right key can still be restored. Throws if the key differs
 * or is lost, unless a person accepted a new one. What a former key still decrypts is then encrypted again.
 */
async function loadStoreKey({ send, transact }: Session, context: KeyContext): Promise<Uint8Array> {
  const { directory, random, log } = context;
  const stored = await readFingerprint(send);
  if (stored !== null) mustHaveKeys(context, ["requests.key"]);
  const key = requestsKey(directory, random);
  const fingerprint = fingerprintOf(key);
  if (stored === fingerprint) return key;
  const isAccepted = acceptedKeys(directory).includes("requests.key");
  if (stored === null && !isAccepted && (await tryDecrypting(send, key)).has(false)) {
    log.warn("requests.key can't decrypt some waiting requests: they were encrypted with another key", {
      directory,
    });
    return key;
  }
  // If replicas initialize a database together, the first one's key wins.
  const onConflict = isAccepted ? "DO UPDATE SET value = excluded.value" : "DO NOTHING";
  const sql = `INSERT INTO settings (name, value) VALUES ('requests-key', ?) ON CONFLICT (name) ${onConflict}`;
  const save = () => send([{ sql, params: [fingerprint] }]);
  if (isAccepted)
    await transact(async () => {
      await encryptAgain(send, formerRequestsKeys(directory), { key, random });
      await save();
    });
  else await save();
  if ((await readFingerprint(send)) === fingerprint) return key;
  const hasTwoKeys = (await tryDecrypting(send, key)).has(true);
  throw new Error(
    `${wrongKeyText(context)} ${hasTwoKeys ? twoKeysText(context) : putBackText(context, ["requests.key"])}`,
  );
}

function twoKeysText(location: KeyLocation): string {
  const accept = `run ${acceptKeysCommand(["requests.key"])}, and start the bot again`;
  return `The store has values of two keys. To keep this key, ${accept}; values encrypted with the other key are then lost. To keep the other key, restore its file.${formatAcceptanceMismatch(location, ["requests.key"])}`;
}

export function wrongKeyText({ directory }: Pick<KeyLocation, "directory">): string {
  return `${directory}/keys/requests.key is not the key that this store was written with.`;
}

/** Returns the fingerprint as JSON, as the setting `requests-key` stores it. */
export function fingerprintOf(key: Uint8Array): string {
  return JSON.stringify(createHash("sha256").update("countersign requests.key\n").update(key).digest("hex"));
}

async function readFingerprint(send: Send): Promise<string | null> {
  const [read] = await send([{ sql: "SELECT value FROM settings WHERE name = 'requests-key'", params: [] }]);
  const value = read?.rows[0]?.value;
  return typeof value === "string" ? value : null;
}

/** Tries the key on the encrypted requests and tokens: holds true if any decrypts, and false if any does not. */
async function tryDecrypting(send: Send, key: Uint8Array): Promise<ReadonlySet<boolean>> {
  const results = new Set<boolean>();
  for (const { sql, opens } of encryptedRows)
    for (let after: string | null = ""; after !== null && results.size < 2;) {
      const [read]: readonly StatementResult[] = await send([{ sql, params: [after, pageSize] }]);
      const rows = (read?.rows ?? []).map(({ id, sealed }) => ({ id: String(id), sealed: String(sealed) }));
      for (const { id, sealed } of rows) results.add(opens(id, sealed, key));
      after = rows.length < pageSize ? null : (rows.at(-1)?.id ?? null);
    }
  return results;
}

const encryptedRows = [
  {
    sql: "SELECT id, secret AS sealed FROM requests WHERE secret IS NOT NULL AND id > ? ORDER BY id LIMIT ?",
    opens: (id: string, sealed: string, key: Uint8Array) => decrypt(id, sealed, key) !== null,
  },
  {
    sql: "SELECT request AS id, sealed FROM grant_tokens WHERE request > ? ORDER BY request LIMIT ?",
    opens: (id: string, sealed: string, key: Uint8Array) => decryptHex(tokenContext(id), sealed, key) !== null,
  },
];

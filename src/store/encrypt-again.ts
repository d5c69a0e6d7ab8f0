// Encrypts with a new key what its former keys still decrypt.
// Sign-ins under way and web sessions end with their key. Recordings can have gigabytes, and are read with the former keys.
import { mapAt, textAt } from "../core/json/json.ts";
import { tryJson } from "../core/json/read-json.ts";
import type { AccountLink } from "../core/records/sign-in.ts";
import { savedContext } from "./applied-releases.ts";
import { decrypt, type Encoding, type Encryptor, encrypt } from "./encryption.ts";
import { tokenContext } from "./grant-tokens.ts";
import { messageContext } from "./outbox-body.ts";
import { outputContext } from "./outputs.ts";
import { refreshTokenContext } from "./refresh-tokens.ts";
import { stepContext } from "./runs.ts";
import { rowsContext } from "./saved-rows.ts";
import { rewriteTable, type Send } from "./session.ts";
import { timedEditContext } from "./timed-edit-body.ts";
import { requireVacuum } from "./vacuum.ts";
import type { Row } from "./worker-messages.ts";

interface EncryptedColumn {
  readonly table: string;
  readonly keys: readonly string[];
  /** A `body` is JSON, with the ciphertext in its field `encrypted`. */
  readonly column: string;
  /** Gives the associated data from the value of `subject`, which is the first key unless it is named. */
  readonly context: (subject: string) => string;
  readonly subject?: string;
  readonly encoding?: Encoding;
}

const encryptedColumns: readonly EncryptedColumn[] = [
  { table: "requests", keys: ["id"], column: "secret", context: (id) => id, encoding: "base64" },
  { table: "outbox", keys: ["id"], column: "body", context: messageContext, subject: "key" },
  { table: "timed_edits", keys: ["id"], column: "body", context: timedEditContext },
  { table: "run_steps", keys: ["run", "step"], column: "body", context: stepContext },
  { table: "release_requests", keys: ["request"], column: "encrypted", context: savedContext },
  { table: "outputs", keys: ["request"], column: "encrypted", context: outputContext },
  { table: "saved_rows", keys: ["request"], column: "encrypted", context: rowsContext },
  { table: "grant_tokens", keys: ["request"], column: "sealed", context: tokenContext },
  {
    table: "refresh_tokens",
    keys: ["link"],
    column: "sealed",
    context: (link) => refreshTokenContext(JSON.parse(link) as AccountLink),
    subject: "(SELECT body FROM links WHERE links.id = refresh_tokens.link)",
  },
];

export const encryptedTables: readonly string[] = encryptedColumns.map(({ table }) => table);

interface KeyChange {
  readonly formerKeys: readonly Uint8Array[];
  readonly encryptor: Encryptor;
}

/** Call it in the transaction that stores the new key's fingerprint. What no former key decrypts stays as it is. */
export async function encryptAgain(send: Send, formerKeys: readonly Uint8Array[], encryptor: Encryptor): Promise<void> {
  if (formerKeys.length === 0) return;
  for (const place of encryptedColumns) {
    const { table, keys, column, subject = keys[0] } = place;
    const columns = `${column} AS stored, ${subject} AS subject`;
    const where = `${column} IS NOT NULL AND ${subject} IS NOT NULL`;
    const change = (row: Row) => withNewKey(place, row, { formerKeys, encryptor });
    await rewriteTable(send, { table, keys, columns, where, change });
  }
  await requireVacuum(send);
}

function withNewKey(place: EncryptedColumn, row: Row, { formerKeys, encryptor }: KeyChange): Row | null {
  const { column, encoding = "hex" } = place;
  const stored = String(row.stored);
  // A damaged row has no ciphertext, and stays as it is.
  const body = column === "body" ? mapAt(tryJson(stored)) : null;
  const ciphertext = body === null ? stored : textAt(body, "encrypted");
  const context = place.context(String(row.subject));

  const text = formerKeys.map((key) => decrypt(context, ciphertext, key, encoding)).find((found) => found !== null);
  if (text === undefined) return null;

  const encrypted = encrypt(context, text, encryptor, encoding);
  return { [column]: body === null ? encrypted : JSON.stringify({ ...body, encrypted }) };
}

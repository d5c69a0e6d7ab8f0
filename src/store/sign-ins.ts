// Stores sign-ins in progress, with encrypted secrets, until an hour after they expire.
// They are looked up by the hash of what the browser holds.
// A cookie alone would not do: each answer may be used once, and the browser may come back to another replica.
import { createHash } from "node:crypto";
import type { SignInReads } from "../core/ports/store.ts";
import type { SignIn, SignInProgress } from "../core/records/sign-in.ts";
import { hourMs } from "../core/time/duration.ts";
import type { Transaction } from "./backend.ts";
import { type Database, toStatement } from "./dialect.ts";
import { decryptHex, type Encryptor, encryptHex } from "./encryption.ts";

/** For this long, a page can still say that a link is used or expired. */
const keptAfterEndMs = hourMs;

export function signInReads(database: Database, key: Uint8Array): SignInReads {
  const find = async (column: "link_hash" | "browser_hash", hash: string): Promise<SignIn | null> => {
    const found = database.selectFrom("sign_ins").select(["body", "secret"]).where(column, "=", hash);
    const row = await found.executeTakeFirst();
    return row === undefined ? null : toSignIn(row, key);
  };
  return {
    byLink: (hash) => find("link_hash", hash),
    byBrowser: (hash) => find("browser_hash", hash),
  };
}

export function insertSignIn(
  transaction: Transaction,
  { signIn, now, sealer }: { readonly signIn: SignIn; readonly now: number; readonly sealer: Encryptor },
): void {
  const db = transaction.database;
  const { id, linkHash, browserHash, expiresAt, revision } = signIn;
  eraseExpiredSecrets(transaction, now);
  transaction.later(
    toStatement(
      db
        .deleteFrom("sign_ins")
        .where("expires_at", "<=", now - keptAfterEndMs)
        .compile(),
    ),
    toStatement(
      db
        .insertInto("sign_ins")
        .values({
          id,
          link_hash: linkHash,
          browser_hash: browserHash,
          expires_at: expiresAt,
          revision,
          ...toColumns(signIn, sealer),
        })
        .compile(),
    ),
  );
}

export function eraseExpiredSecrets(transaction: Transaction, now: number): void {
  const clearSecret = transaction.database.updateTable("sign_ins").set({ secret: null });
  transaction.later(toStatement(clearSecret.where("expires_at", "<=", now).where("secret", "is not", null).compile()));
}

export function removeSignIns(transaction: Transaction): void {
  transaction.later(toStatement(transaction.database.deleteFrom("sign_ins").compile()));
}

/** Returns false if the stored revision is not the expected one. */
export async function replaceSignIn(
  transaction: Transaction,
  { next, expected, sealer }: { readonly next: SignIn; readonly expected: number; readonly sealer: Encryptor },
): Promise<boolean> {
  if (next.revision !== expected + 1) {
    throw new Error(`revision ${next.revision} of sign-in ${next.id} cannot follow ${expected}`);
  }
  const changed = await transaction.database
    .updateTable("sign_ins")
    .set({ browser_hash: next.browserHash, revision: next.revision, ...toColumns(next, sealer) })
    .where("id", "=", next.id)
    .where("revision", "=", expected)
    .executeTakeFirst();
  return changed.numUpdatedRows === 1n;
}

interface Columns {
  readonly body: string;
  readonly secret: string | null;
}

function toColumns({ half, ...plainFields }: SignIn, sealer: Encryptor): Columns {
  const body = JSON.stringify(plainFields);
  return {
    body,
    secret: half === null ? null : encryptHex(encryptionPurpose(plainFields.id, body), JSON.stringify(half), sealer),
  };
}

/** Returns null if its secrets can't be decrypted, so the person starts again. */
function toSignIn({ body, secret }: Columns, key: Uint8Array): SignIn | null {
  const plainFields = JSON.parse(body) as Omit<SignIn, "half">;
  if (secret === null) return { ...plainFields, half: null };
  const half = decryptHex(encryptionPurpose(plainFields.id, body), secret, key);
  return half === null ? null : { ...plainFields, half: JSON.parse(half) as SignInProgress };
}

/**
 * Binds the secret to exactly this body, so somebody who can write rows cannot move one browser's proof to another's
 * cookie.
 */
function encryptionPurpose(id: string, body: string): string {
  return `sign-in ${id} ${createHash("sha256").update(body).digest("hex")}`;
}

// Refuses a backup of another installation, by comparing it with the existing store, checkpoints and keys.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { directoryCheckpointStore } from "../../audit/checkpoint-store.ts";
import { parseVkey } from "../../audit/note.ts";
import { BackupRefused } from "../../store/backup/format.ts";
import { storedFirstLine, storedSetting } from "../../store/offline.ts";
import { storedFirstLineOn, storedSettingOn } from "../../store/postgres/offline.ts";
import type { CheckedBackup } from "./check.ts";
import { parseLogId } from "./directory.ts";
import { describeStore, type Installation } from "./take.ts";

/**
 * A bot that started on a lost volume has made a store and keys of its own, and signed nothing. So a store counts only
 * if it has signed, and keys count only where there are no checkpoints.
 */
export async function requireOwnBackup(installation: Installation, { verifier, logId }: CheckedBackup): Promise<void> {
  const { dataDirectory, audit } = installation.config;
  const keyId = `${verifier.name}+${verifier.id}`;
  const store = await identityOfStore(installation);
  if (store.logId === logId) return;
  const foreignError = (evidence: string, hint: string): BackupRefused =>
    new BackupRefused(`The backup is of another installation: its key is ${keyId}, and ${evidence}.`, hint);
  const moveHint = "Check the file and the configuration. To move an installation, restore into empty volumes.";
  const keys = readPublicKeys(join(dataDirectory, "keys"));
  // The signing key was replaced after the backup was taken.
  const isFormer = keys.former.includes(keyId);
  if (store.keyId !== null && store.keyId !== keyId && !(isFormer && store.keyId === keys.current))
    throw foreignError(`the store in ${describeStore(installation)} is signed with ${store.keyId}`, moveHint);
  if (isFormer) return;
  const note = await directoryCheckpointStore(audit.checkpoints).latest();
  const signer = note === null ? null : signerName(note);
  if (signer !== null && signer !== keyId)
    throw foreignError(`the checkpoints in ${audit.checkpoints} are signed with ${signer}`, moveHint);
  if (signer === null && keys.current !== null && keys.current !== keyId)
    throw foreignError(
      `the key in ${join(dataDirectory, "keys")} is ${keys.current}`,
      "Check the file, or put the keys of the backup's installation there.",
    );
}

interface Identity {
  readonly logId: string | null;
  readonly keyId: string | null;
}

async function identityOfStore({ config, database }: Installation): Promise<Identity> {
  if (database !== null)
    return parseIdentity(await storedFirstLineOn(database), await storedSettingOn(database, "signing-key-id"));
  try {
    return parseIdentity(storedFirstLine(config.dataDirectory), storedSetting(config.dataDirectory, "signing-key-id"));
  } catch (error) {
    // A damaged file does not identify its owner, but checkpoints and keys still do.
    if ((error as NodeJS.ErrnoException).code === "ERR_SQLITE_ERROR") return parseIdentity(null, null);
    throw error;
  }
}

function parseIdentity(firstLine: string | null, setting: string | null): Identity {
  return {
    logId: firstLine === null ? null : parseLogId(firstLine),
    keyId: /^"(.+)"$/.exec(setting ?? "")?.[1] ?? null,
  };
}

/** Returns `NAME+ID` from the signature line, or null if the file is not a signed note. */
function signerName(note: string): string | null {
  const [, name, signature = ""] = /\n\n— (\S+) (\S+)\n/.exec(note) ?? [];
  return name === undefined ? null : `${name}+${Buffer.from(signature, "base64").toString("hex", 0, 4)}`;
}

function readPublicKeys(folder: string): { readonly current: string | null; readonly former: readonly string[] } {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  const idsOf = (pattern: RegExp): readonly string[] =>
    names
      .filter((name) => pattern.test(name))
      .flatMap((name) => parseVkey(readFileSync(join(folder, name), "utf8")) ?? [])
      .map(({ name, id }) => `${name}+${id}`);
  return { current: idsOf(/^audit\.vkey$/)[0] ?? null, former: idsOf(/^audit\.vkey\.until-/) };
}

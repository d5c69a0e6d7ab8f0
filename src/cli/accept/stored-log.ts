// Compares a stopped bot's audit log with its checkpoints, as its start would. It locks, migrates and records nothing.

import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { parseCachedTree } from "../../audit/cached-tree.ts";
import { directoryCheckpointStore } from "../../audit/checkpoint-store.ts";
import { findCheckpoint, isLogMismatch, type LogMismatch } from "../../audit/continuity.ts";
import { LogTree } from "../../audit/log-tree.ts";
import { openSigner } from "../../audit/signer.ts";
import type { AuditReads } from "../../core/ports/store.ts";
import type { AuditRecord } from "../../core/records/audit.ts";
import { storedHead, storedPage } from "../../store/offline.ts";
import { storedHeadOn, storedPageOn } from "../../store/postgres/offline.ts";
import { readStoredSetting } from "../doctor/accepted.ts";
import type { AcceptContext } from "./submit.ts";

export async function compareStoredLog(
  context: AcceptContext,
  { isRestoring }: { readonly isRestoring: boolean },
): Promise<{ readonly mismatch: LogMismatch | null; readonly head: AuditRecord | null }> {
  const { config } = context;
  const keyId = await readStoredSetting(context, "signing-key-id");
  const note = await directoryCheckpointStore(config.audit.checkpoints).latest();
  const signedBy = typeof keyId === "string" ? keyId : null;
  const signer = openSigner({ folder: join(config.dataDirectory, "keys"), random: randomBytes, signedBy });
  const audit = auditReads(context);
  const log = new LogTree({ audit }, signer);
  const cached = parseCachedTree(await readStoredSetting(context, "log-tree"), signer);
  if (cached !== null) log.resumeFrom(cached);
  const catchUp = await log.catchUp();
  if (catchUp.kind === "altered") return { mismatch: catchUp, head: null };
  const found = await findCheckpoint({ tree: log.tree, signer, keyId, note, isRestoring });
  return { mismatch: isLogMismatch(found) ? found : null, head: await audit.head() };
}

function auditReads({ config: { dataDirectory }, database }: AcceptContext): Pick<AuditReads, "lines" | "head"> {
  const lines: AuditReads["lines"] = async ({ afterSeq, limit }) =>
    database === null ? storedPage(dataDirectory, afterSeq, limit) : storedPageOn(database, afterSeq, limit);
  return {
    lines,
    async head() {
      const head = await (database === null ? storedHead(dataDirectory) : storedHeadOn(database));
      const [last] = head === null ? [] : await lines({ afterSeq: head.size - 2, limit: 1 });
      return last === undefined ? null : (JSON.parse(last.line) as AuditRecord);
    },
  };
}

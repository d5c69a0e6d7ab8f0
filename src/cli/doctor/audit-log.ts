// Checks that the audit log is intact and continues its last checkpoint.

import { join } from "node:path";
import { loadVerifier, readCheckpoints, splitLines } from "../../audit/files.ts";
import { verifyLog } from "../../audit/verify.ts";
import { acceptCommand } from "../../core/files/accept-command.ts";
import { webAuthn } from "../../integrations/webauthn/verify.ts";
import { hasStore } from "../../store/offline.ts";
import { hasLog } from "../../store/postgres/offline.ts";
import { readStoredAuditLines } from "../audit.ts";
import { checkStore } from "../check-store.ts";
import type { NamedDatabase } from "../database.ts";
import { type Check, fail, ok, warn } from "./finding.ts";

const topic = "audit log";

export const checkAuditLog: Check = async ({ config, bot, database, env }) => {
  const directory = config.dataDirectory;
  const storeProblem = bot === null ? await checkStore(config, database) : null;
  if (storeProblem !== null) return [fail(topic, storeProblem, "The bot does not start until this is fixed.")];
  if (bot === null && !(await hasAuditLog(directory, database)))
    return [ok(topic, "No audit log yet: the first start creates it.")];
  if (bot !== null && bot.status.sealed !== null)
    return [
      fail(
        topic,
        bot.status.sealed,
        `Run countersign audit verify and \`${acceptCommand("")}\`, then follow docs/security/audit-log.md, “Recovery”.`,
      ),
    ];
  const verifier = await loadVerifier(join(directory, "keys", "audit.vkey"));
  if (verifier === null) return [fail(topic, "keys/audit.vkey (the public key) is missing.", "See “keys” above.")];
  const checkpoints = await readCheckpoints(config.audit.checkpoints).catch(() => []);
  const lines = bot === null ? readStoredAuditLines(config, env) : splitLines(bot.auditLog());
  const verdict = await verifyLog({ lines, checkpoints, verifier, webAuthn });
  if (verdict.ok) return [ok(topic, verdict.message)];
  if (verdict.checkpoints === 0 && verdict.firstBad === null)
    return [warn(topic, verdict.message, "Start the bot: it signs a checkpoint every minute.")];
  return [
    fail(
      topic,
      verdict.message,
      "Change nothing, keep the log and the checkpoints, and follow docs/security/audit-log.md, “When it does not verify”.",
    ),
  ];
};

function hasAuditLog(directory: string, database: NamedDatabase | null): boolean | Promise<boolean> {
  return database === null ? hasStore(directory) : hasLog(database);
}

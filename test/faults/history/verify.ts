// Verifies the audit log of a history with the same verifier that users run.
import { parseVkey } from "../../../src/audit/note.ts";
import { verifyLog } from "../../../src/audit/verify.ts";
import { webAuthn } from "../../../src/integrations/webauthn/verify.ts";
import type { History } from "./history.ts";

/** What is wrong, in a sentence, or null. A history without any log or checkpoint has nothing to verify. */
export async function checkpointsAgree({ log, checkpoints, key }: History): Promise<string | null> {
  if (log.length === 0 && checkpoints.length === 0) return null;
  const verifier = parseVkey(key);
  if (verifier === null) return `the public key cannot be read: ${key}`;
  const verdict = await verifyLog({ lines: log, checkpoints, verifier, webAuthn });
  return verdict.ok ? null : verdict.message;
}

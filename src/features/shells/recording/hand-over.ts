// Gives a person a recording, after checking all of it against the audit log and recording the hand-over.

import type { Download } from "../../../core/http/route.ts";
import type { Person } from "../../../core/person.ts";
import { recordingFileName } from "../../../core/records/recording.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { appendAudit, type EventFields } from "../../../dispatch/api/audit.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { findRecording } from "./access.ts";
import { recordingEvent } from "./events.ts";
import { measureFile, readVerified } from "./read.ts";

/** The caller must have used up a fresh proof of this person. The policy is asked again. */
export async function handOverRecording(deps: Deps, id: string, to: Person): Promise<Download | Refusal> {
  const found = deps.checkAuditWritable() ?? (await findRecording(deps, to, id));
  if (isRefusal(found)) return found;
  const { shell, file } = found;

  const record = async (fields: Omit<EventFields, "actor">): Promise<void> => {
    const event = recordingEvent("recording.handed-over", shell, { actor: to, ...fields });
    await deps.store.transact((tx) => appendAudit(tx, event, deps.channels.audit));
    deps.nudge();
  };

  const recording = await deps.store.recordings.get(id);
  const stored = recording?.state === "closed" ? await measureFile(deps, recording) : null;
  if (recording === null || stored?.sha256 !== file.sha256) {
    const refusal = refuseDamaged(id);
    await record({ outcome: "failed", details: { says: refusal.message } });
    return refusal;
  }

  await record({ details: { ...file } });
  return { name: recordingFileName(id), bytes: stored.bytes, content: readVerified(deps, recording, file) };
}

function refuseDamaged(id: string): Refusal {
  return refuse(
    "recording-damaged",
    `The stored recording of ${id} does not match its hash in the audit log, so it is not handed over.`,
    "Tell the bot's admin: the database was changed or damaged, or `keys/requests.key` is another key.",
  );
}

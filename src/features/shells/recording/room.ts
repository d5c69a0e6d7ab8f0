// Says whether there is room for more recordings. They must stop long before the store does.

import { type Refusal, refuse } from "../../../core/refusal.ts";
import { megabyte, type RecordingDeps } from "./deps.ts";

/** No recording is erased to make room, or a holder could push out their own with a flood of output. */
export async function checkRecordingRoom({ store, inForce }: RecordingDeps): Promise<Refusal | null> {
  const { totalMegabytes } = inForce().recordings;

  if ((await store.recordings.storedBytes()) >= totalMegabytes * megabyte)
    return refuse(
      "recordings-full",
      `No shell can be recorded: the recordings have reached their limit of ${totalMegabytes} MB.`,
      "The bot's admin can raise `recordings.totalMegabytes`, or shorten `recordings.keepFor`. That change needs approval.",
    );

  if (await store.recordings.hasDiskRoom()) return null;
  return refuse("recordings-full", "No shell can be recorded: the bot's disk is nearly full.", "Tell the bot's admin.");
}

// Recorded shells: the holder of a grant opens one through the bot, which records it and ends it.

import type { Feature } from "../../dispatch/feature.ts";
import { keepRecordings, recordingRecords, recordingsPort, resetShells } from "./recording/index.ts";

export const shellsFeature: Feature = {
  name: "shells",
  ports:
    ({ deps }) =>
    (person) => ({ recordings: recordingsPort(deps, person) }),
  run: ({ deps }, signal) => keepRecordings(deps, signal),
  onRestore: (_deps, tx) => resetShells(tx),
  clusterRecords: recordingRecords,
};

// What the rest of the feature uses of recordings.

export { recordingRecords } from "./cluster-records.ts";
export { recordingsPort } from "./port.ts";
export { type Recorder, startRecording } from "./recorder.ts";
export { checkRecordingRoom } from "./room.ts";
export { keepRecordings, resetShells } from "./upkeep.ts";

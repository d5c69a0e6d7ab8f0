// What features may use to follow, end and undo temporary changes.

export { formatHold } from "../temporary/hold-notices.ts";
export { checkNoTemporaryChange, endEarly, isUnsuspended, temporaryChangeJob } from "../temporary/record.ts";
export { recordOutcome } from "../temporary/record-undo.ts";
export { readRequests } from "../temporary/rollbacks.ts";
export { hasValue, readTemporaryTarget, undoOutcome } from "../temporary/undo.ts";

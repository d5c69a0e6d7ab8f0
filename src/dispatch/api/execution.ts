// What features may use to make, record, watch and stop an approved change.

export {
  clustersAs,
  commandContextOfRequest,
  contextAsRequester,
  freshContextAsRequester,
  leaseMs,
  planAgain,
  watchLeaseMs,
  writeDeadlineMs,
} from "../execute/context.ts";
export { openEffect } from "../execute/effects.ts";
export { stopEarlierWatches } from "../execute/execute.ts";
export { noteJustPlanned } from "../execute/just-planned.ts";
export { findEntry, withEntry } from "../execute/setting-entry.ts";
export { lostOrHalted, recordChangeStep } from "../execute/step.ts";
export { checkStillAllowed } from "../execute/still-allowed.ts";
export { isTransient } from "../execute/transient.ts";
export { progressReporter, shutdownReason, stopWatching } from "../execute/verify.ts";
export { notifyOfStop, recordStop, withStopHistory } from "../syncs/record.ts";
export { stopClaim } from "../syncs/started.ts";
export { clusterAsStarter } from "../syncs/stop.ts";

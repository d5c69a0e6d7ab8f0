// What features may use to read only what a person may see.

export { checkMayReadMetrics, gaugeServers, readServedRequests } from "../after-change/metrics.ts";
export { limitedClusters } from "../decide/limited-clusters.ts";
export { mayRead, mayShow } from "../decide/may-read.ts";
export { maySeeFreeze } from "../decide/may-see-freeze.ts";
export { withReadDecider } from "../decide/read-decider.ts";
export { checkReads, readableClusters } from "../decide/readable-clusters.ts";
export { readableSystems } from "../decide/readable-systems.ts";
export { statusRights } from "../lookups/health.ts";
export { type Observer, observeRead } from "../lookups/observe-read.ts";
export { createAudience } from "../lookups/readers.ts";
export { questionOfRead } from "../plan/read-question.ts";
export { goesToPublic } from "../privacy/public-answers.ts";
export { mayReadObject } from "../request/home-broken.ts";

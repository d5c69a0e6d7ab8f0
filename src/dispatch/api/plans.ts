// What features may use to make and compare plans.

export { affectedPort } from "../affected/port.ts";
export { clusterConfig } from "../cluster-config.ts";
export { pathsChangedSince } from "../execute/write-change.ts";
export { planWithOptionalFetch } from "../optional-fetch.ts";
export { planChanges } from "../plan/drift.ts";
export { lockKeys } from "../plan/lock-keys.ts";
export { newlyDeleted } from "../plan/newly-deleted.ts";
export type { EditPlanning } from "../plan/plan-input.ts";
export { noSuchSystem, type PlanInput, preparePlan } from "../plan/prepare.ts";
export { ReadsOnce } from "../plan/reads-once.ts";
export { asNewlyKnown } from "../plan/rollout-goals.ts";
export { planAppSuspension } from "../plan/suspend-app.ts";
export { throughRollouts } from "../plan/through-rollouts.ts";
export { findTokenObject } from "../plan/token-right.ts";
export { withoutSecrets } from "../plan/without-secrets.ts";
export { planVerb } from "../plan-typed.ts";
export { changesCluster } from "../renames/records.ts";

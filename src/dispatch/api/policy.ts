// What features may use to ask the policy, and check halts and freezes.

export { asApprovedReturn } from "../decide/approved-return.ts";
export { decideAgain } from "../decide/decide-again.ts";
export { decideNow, withStoredFreezes } from "../decide/decide-now.ts";
export { type Denial, refuseDenied } from "../decide/denied.ts";
export { checkEverAllowed } from "../decide/ever-allowed.ts";
export { withPolicyCause } from "../decide/missing-setup.ts";
export { assessPlan, isHarder, type RunRequirements } from "../decide/prospect.ts";
export { checkSamePolicy } from "../decide/same-policy.ts";
export { originOfRequest, withIncidents } from "../decide/with-incidents.ts";
export { freezesOrRefusal, goesThroughFreezes } from "../emergencies/read-freezes.ts";
export { checkMayWrite, checkNotHalted, checkNotStopped } from "../execute/may-write.ts";
export { withEdits } from "../plan/edit-questions.ts";
export {
  buildQuestion,
  otherVerbQuestions,
  placeContext,
  planScope,
  withoutDocuments,
  withPlannedCommand,
  withUpgradeRisks,
} from "../plan/question.ts";
export { asTypedUpgrade } from "../plan/side-effects.ts";
export { stepQuestions } from "../plan/step-questions.ts";
export { asHalted, checkAgentsNotHalted, currentHaltText } from "../request/on-hold.ts";

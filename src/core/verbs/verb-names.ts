// The names of verbs that the kernel treats specially, although features define them.

/** Promotion's name in rules and the audit log. Not even `promote*` allows it: that was written for Argo Rollouts. */
export const promotionVerb = "promotion";

/** The verb of a step that only asks people whether the run may go on. */
export const approvalStepVerb = "runbook approval";

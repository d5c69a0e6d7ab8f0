// Lists the verbs for requests and for the policy that decides them.
import { approvals } from "./approvals.ts";
import { cancel } from "./cancel.ts";
import { output } from "./output.ts";
import { policy } from "./policy.ts";
import { policyApply } from "./policy-apply.ts";
import { remind } from "./remind.ts";
import { request } from "./request.ts";
import { why } from "./why.ts";

export const requests = {
  title: "Requests and policy",
  verbs: [why, approvals, request, output, policy, cancel, remind, policyApply],
} as const;

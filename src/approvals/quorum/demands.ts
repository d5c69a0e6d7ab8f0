// Lists a requirement's demands beyond its vote counts as comparable strings, for the audit log and replay.

import type { ReasonRule } from "../../core/policy/match.ts";
import type { Requirement, StepUp } from "../../core/policy/policy.ts";
import { formatDuration } from "../../core/time/duration.ts";
import { formatApproverHours } from "./hours.ts";

/** One string per demand, so two requirements can be compared demand by demand. */
export function describeDemands(requirement: Requirement): readonly string[] {
  const { assurance = "none", stepUp, hours = [], tickets = [], vetoGroups } = requirement;
  const orPasskey = requirement.passkeyMeetsStepUp === true ? " (or a passkey)" : "";
  return [
    ...(assurance === "none" ? [] : [`assurance ${assurance}${assurance === "linked-step-up" ? orPasskey : ""}`]),
    ...(stepUp === undefined ? [] : [`${formatStepUp(stepUp)}${orPasskey}`]),
    ...(requirement.passkey === true ? ["a passkey"] : []),
    ...hours.map((windows) => `hours ${formatApproverHours([windows])}`),
    ...tickets.map(({ pattern }) => `a ticket ${pattern}`),
    ...formatReasonRule(requirement.reasonToAsk, "a reason to ask"),
    ...formatReasonRule(requirement.reasonToApprove, "a reason to approve"),
    ...vetoGroups.map((group) => `a veto of ${group}`),
  ];
}

function formatStepUp({ maxAgeMs, acr, amr }: StepUp): string {
  const strength = [...(acr.length === 0 ? [] : [`acr ${acr.join(" or ")}`]), ...amr.map((m) => `amr ${m}`)];
  return [`a fresh sign-in of at most ${formatDuration(maxAgeMs)}`, ...strength].join(", ");
}

function formatReasonRule(rule: ReasonRule, label: string): readonly string[] {
  if (rule.kind === "optional") return [];
  return [rule.kind === "required" ? label : `${label} like ${rule.pattern}`];
}

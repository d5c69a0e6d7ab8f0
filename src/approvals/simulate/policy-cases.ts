// Runs one policy test case and compares the decision with the expected one.
import type { Decision, Policy, Question, Requirement } from "../../core/policy/policy.ts";
import type { Expectation } from "../../core/policy/policy-case.ts";
import { decidePolicy } from "../policy/policy.ts";
import { formatNeed } from "../quorum/format-need.ts";

export interface CaseResult {
  readonly decision: Decision;
  /** One sentence per difference; empty if the decision is as expected. */
  readonly differs: readonly string[];
}

export function runCase(policy: Policy, question: Question, expect: Expectation): CaseResult {
  const decision = decidePolicy(policy, question);
  return { decision, differs: differences(decision, expect) };
}

function differences(decision: Decision, expect: Expectation): readonly string[] {
  if (expect.kind === "allow") return decision.kind === "allow" ? [] : [formatMismatch("allowed", decision)];
  if (expect.kind === "deny") return denialDifferences(decision, expect.by);
  if (decision.kind !== "approvals") return [formatMismatch(`asked for ${expect.need ?? "approvals"}`, decision)];
  return requirementDifferences(decision, expect);
}

function denialDifferences(decision: Decision, deniedBy: string | null): readonly string[] {
  const expected = `refused${deniedBy === null ? "" : ` by ${deniedBy}`}`;
  if (decision.kind !== "deny") return [formatMismatch(expected, decision)];
  return deniedBy === null || deniedBy === decision.rule || deniedBy === decision.code
    ? []
    : [formatMismatch(expected, decision)];
}

type Approvals = Extract<Expectation, { kind: "approvals" }>;

function requirementDifferences(
  decision: Extract<Decision, { kind: "approvals" }>,
  expect: Approvals,
): readonly string[] {
  const { requirement } = decision;
  return [
    ...fieldDifference(
      "need",
      expect.need === undefined ? undefined : normalizeNeed(expect.need),
      normalizeNeed(formatNeed(requirement.need)),
    ),
    ...fieldDifference("rules", formatSorted(expect.rules), formatSorted(decision.rules)),
    ...fieldDifference("stepUp", expect.stepUp, requirement.stepUp !== undefined),
    ...fieldDifference("passkey", expect.passkey, requirement.passkey === true),
    ...fieldDifference("passkeyMeetsStepUp", expect.passkeyMeetsStepUp, requirement.passkeyMeetsStepUp === true),
    ...fieldDifference("assurance", expect.assurance, requirement.assurance ?? "none"),
    ...fieldDifference("ticket", expect.ticket, (requirement.tickets ?? []).length > 0),
    ...fieldDifference("veto", formatSorted(expect.veto), formatSorted(requirement.vetoGroups)),
  ];
}

function fieldDifference(field: string, expected: string | boolean | undefined, actual: string | boolean | undefined) {
  return expected === undefined || expected === actual
    ? []
    : [`${field}: expected ${expected || "none"}, came ${actual || "none"}`];
}

/**
 * Normalizes the order of "and" parts, and accepts the form of `why`: "2 approvals from platform". Nested needs are
 * compared as written.
 */
function normalizeNeed(need: string): string {
  const short = need.replace(/ approvals? from /g, " of ");
  return short.includes("(") ? short : short.split(" and ").sort().join(" and ");
}

function formatSorted(names: readonly string[] | undefined): string | undefined {
  return names === undefined ? undefined : [...names].sort().join(", ");
}

function formatMismatch(expected: string, decision: Decision): string {
  return `expected to be ${expected}, came out ${formatDecisionOutcome(decision)}`;
}

/** "allowed", "refused by year-end: no releases", "asked for 1 of platform" */
function formatDecisionOutcome(decision: Decision): string {
  switch (decision.kind) {
    case "allow":
      return "allowed";
    case "deny":
      return `refused by ${decision.rule || decision.code}: ${decision.reason}`;
    case "approvals":
      return `asked for ${formatNeed(decision.requirement.need)}${formatFurtherDemands(decision.requirement)}`;
    default:
      return decision satisfies never;
  }
}

function formatFurtherDemands({ stepUp, passkey, assurance, tickets = [] }: Requirement): string {
  const more = [
    ...(stepUp === undefined ? [] : ["a fresh sign-in"]),
    ...(passkey === undefined ? [] : ["a passkey"]),
    ...(assurance === undefined ? [] : [`assurance ${assurance}`]),
    ...(tickets.length === 0 ? [] : ["a ticket"]),
  ];
  return more.length === 0 ? "" : `, with ${more.join(" and ")}`;
}

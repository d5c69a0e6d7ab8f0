// Checks whether a person may use break-glass on a request, as far as the request is described.
// Answers `breakglass` itself, `can-i`, `why` and policy test cases.

import type { Match } from "../../core/policy/match.ts";
import type { Because, Decision, Question } from "../../core/policy/policy.ts";
import type { BreakGlass } from "../../core/records/break-glass.ts";
import { drillVerb } from "../../core/records/drill.ts";
import { formatFreezeScope } from "../../core/records/freezes.ts";
import { statementVerb } from "../../core/records/statement.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { readDuration } from "../../core/verbs/read-args.ts";
import {
  breakGlassNotSetUp,
  checkBreakGlassScope,
  checkBreakGlassUser,
  noBreakGlassForDrills,
  noBreakGlassForPolicy,
  noBreakGlassForStatements,
} from "./break-glass.ts";
import { checkBreakGlassDuration } from "./break-glass-input.ts";

const name = "breakglass";

/** `decision` is the rules' decision on the verb alone. The `breakglass` section may still refuse what they allow. */
export function withBreakGlass(rule: BreakGlass | undefined, question: Question, decision: Decision): Decision {
  if (decision.kind === "deny") return decision;
  const refusal = findRefusal(rule, question);
  const { because, policy } = decision;
  if (refusal === null && rule !== undefined) return { ...decision, because: [...because, sectionNode(rule)] };
  const { code, message, hint } = refusal ?? breakGlassNotSetUp();
  return {
    kind: "deny",
    code: code === "groups-too-old" ? code : "breakglass-forbidden",
    rule: name,
    reason: `${message} ${hint}`,
    because: [...because, { rule: name, message: "refuses it", holds: true, of: [] }],
    policy,
  };
}

function findRefusal(rule: BreakGlass | undefined, question: Question): Refusal | null {
  if (rule === undefined) return breakGlassNotSetUp();
  const { who, waiting, args } = question;
  const unknownGroups = who.unknownGroups;
  const forbidden = checkBreakGlassUser(rule, {
    ...who,
    ...(unknownGroups === undefined ? {} : { lapsedGroups: unknownGroups }),
  });
  if (forbidden !== null) return forbidden;
  if (waiting === "policy apply") return noBreakGlassForPolicy();
  if (waiting === drillVerb) return noBreakGlassForDrills();
  if (waiting === statementVerb) return noBreakGlassForStatements();
  const length = waiting === "grant" || waiting === "extend" ? parseLengthMs(args.for) : null;
  return (
    (length === null ? null : checkBreakGlassDuration(rule, `It gives access for ${args.for ?? "a time"}`, length)) ??
    checkBreakGlassScope({ ...rule, match: trimMatch(rule.match, question) }, waitingQuestion(question), "this")
  );
}

/** Asks about the waiting request as the bot does: with its verb, as a change. */
function waitingQuestion({ waiting, ...question }: Question): Question {
  return waiting === undefined ? question : { ...question, verb: waiting, verbKind: "change" };
}

function parseLengthMs(text: string | undefined): number {
  const duration = text === undefined ? 0 : readDuration(text);
  return isRefusal(duration) ? 0 : duration;
}

/**
 * Drops conditions on what the question omits: the waiting verb, its risks, beneficiary and places. A real use checks
 * all of them.
 */
function trimMatch(match: Match, { waiting, places, risks, beneficiary }: Question): Match {
  const { if: condition, labels, withoutLabels, system, databases, beneficiary: beneficiaryMatch, ...others } = match;
  const { newRisksExcept: _, ...withoutExcept } = others;
  const rest = risks.length === 0 ? withoutExcept : others;
  const isComplete = waiting !== undefined && places.length > 0;
  return {
    ...rest,
    ...(waiting === undefined ? { verbs: [], verbKinds: [], args: {} } : {}),
    ...(risks.length === 0 ? { risks: [], newRisks: [] } : {}),
    ...(beneficiary === undefined || beneficiaryMatch === undefined ? {} : { beneficiary: beneficiaryMatch }),
    ...(places.length > 0
      ? {
          labels,
          ...(withoutLabels === undefined ? {} : { withoutLabels }),
          ...(system === undefined ? {} : { system }),
          ...(databases === undefined ? {} : { databases }),
        }
      : { clusters: [], environments: [], namespaces: [], kinds: [], names: [], labels: {} }),
    ...(isComplete && condition !== undefined ? { if: condition } : {}),
  };
}

function sectionNode({ match, exceptRisks }: BreakGlass): Because {
  const except = exceptRisks.length === 0 ? "" : `, except with the risks ${exceptRisks.join(", ")}`;
  return { rule: name, message: `allows it, for ${formatFreezeScope(match)}${except}`, holds: true, of: [] };
}

// Evaluates a rule's condition on whether an agent makes the request, and which one.

import type { Match } from "../../core/policy/match.ts";
import type { Question } from "../../core/policy/policy.ts";
import { matchesAnyWildcard } from "../../core/text/glob.ts";
import { type Condition, makeCondition, yesOrNo } from "./condition.ts";

/** `client` is undefined if a person makes the request directly. */
export function matchesAgent({ agent }: Pick<Match, "agent">, client: string | undefined): boolean {
  if (agent === undefined) return true;
  if (typeof agent === "boolean") return agent === (client !== undefined);
  return client !== undefined && matchesAnyWildcard(agent, client);
}

/** Applies only to the requester. A beneficiary is always a person, even if an agent requests the access. */
export function agentConditions(match: Match, { who }: Question): readonly Condition[] {
  const { agent } = match;
  if (agent === undefined) return [];
  const expected = typeof agent === "boolean" ? [agent ? "any agent" : "none"] : agent;
  return [makeCondition("agent", who.agent ?? "none", expected, yesOrNo(matchesAgent(match, who.agent)))];
}

/** Returns the question as if the agent's person had asked it. */
export function withoutAgent(question: Question): Question {
  const { agent: _, ...who } = question.who;
  return { ...question, who };
}

/** Rules that restrict a person also restrict their agent, so an agent's question is asked both ways. */
export function asAgentAndPerson(question: Question): readonly Question[] {
  return question.who.agent === undefined ? [question] : [question, withoutAgent(question)];
}

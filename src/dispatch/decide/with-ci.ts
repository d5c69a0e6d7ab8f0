// Adds to a question the CI results that the policy asks about. They are read again for each decision.
import { neededCiConditions } from "../../approvals/policy/match-ci.ts";
import type { Question } from "../../core/policy/policy.ts";
import { ciKey, pipelineSystem } from "../../core/records/ci.ts";
import type { Deps } from "../deps.ts";

export async function withCi(deps: Pick<Deps, "policy" | "systems">, question: Question): Promise<Question> {
  const needed = question.ci === undefined ? neededCiConditions(deps.policy(), question) : [];
  if (needed.length === 0) return question;
  const results = await Promise.all(
    needed.map(async (condition) => {
      for (const { pipelines } of deps.systems.instances(pipelineSystem)) {
        const result = await pipelines?.result(condition, question.commit);
        if (result) return [[ciKey(condition), result] as const];
      }
      return [];
    }),
  );
  return { ...question, ci: Object.fromEntries(results.flat()) };
}

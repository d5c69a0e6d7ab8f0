// Builds the policy's question for a read, and for a verb that runs at once.

import { toQuestion } from "../../approvals/policy/question.ts";
import { databasePlaces } from "../../changes/database-places.ts";
import type { Place, Question } from "../../core/policy/policy.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { SystemPlace } from "../../core/verbs/context.ts";
import type { Target } from "../../core/verbs/params.ts";
import { resolvePlaces } from "../../kubernetes/live/places.ts";
import type { Invoked } from "../resolve/invoke-again.ts";
import { withPeriodStart } from "./period-start.ts";
import { baseQuestion, lookUpPolicyRequester, type QuestionContext, type QuestionDeps } from "./question.ts";

/** `declared` is what the verb itself declares that it reads. It is null if its targets and flags show that. */
export function questionOfRead(
  clusters: Clusters,
  invoked: Invoked,
  context: QuestionContext,
  declared: readonly (Target | SystemPlace)[] | null = null,
): Question {
  const targets = declared ?? Object.values(invoked.targets);
  const targetPlaces = targets.flatMap((target) =>
    target.kind === "system" ? systemPlaces(clusters, target) : resolvePlaces(clusters, target),
  );
  const { cluster, namespace } = invoked.invocation.args;
  const places =
    targetPlaces.length > 0 || cluster === undefined
      ? targetPlaces
      : resolvePlaces(
          clusters,
          namespace === undefined ? { kind: "cluster", cluster } : { kind: "namespace", cluster, namespace },
        );
  const base = baseQuestion(invoked, context);
  const instance = declared?.find((target) => target.kind === "system")?.instance;
  const args = instance === undefined ? base.args : { ...base.args, instance };
  return toQuestion({
    ...base,
    args: withPeriodStart(invoked, args, context),
    beneficiary: null,
    places,
    risks: [],
  });
}

function systemPlaces(clusters: Clusters, { system, cluster, of, database }: SystemPlace): readonly Place[] {
  if (database !== undefined) return databasePlaces(database, (name) => clusters.get(name)?.info.environment ?? "");
  if (of !== undefined) return resolvePlaces(clusters, of).map((place) => ({ ...place, keptIn: system }));
  const environment = cluster === null ? "" : (clusters.get(cluster)?.info.environment ?? "");
  return [systemPlace(system, { cluster: cluster ?? "", environment })];
}

/** A read in that system may be about anything in the cluster. */
export function systemPlace(system: string, { cluster, environment }: Pick<Place, "cluster" | "environment">): Place {
  return { cluster, environment, namespace: null, kind: system, name: "", labels: {}, system };
}

/** Builds the question for an immediate verb. For `delegate`, the delegate is the beneficiary. */
export async function questionOfImmediate(
  { clusters, people }: QuestionDeps,
  invoked: Invoked,
  context: QuestionContext,
): Promise<Question | Refusal> {
  const question = questionOfRead(clusters, invoked, context);
  const to = invoked.action.name === "delegate" ? invoked.invocation.args.to?.replace("@", "") : undefined;
  if (to === undefined || !/^[UW][A-Z0-9]+$/.test(to)) return question;
  const beneficiary = await lookUpPolicyRequester(people, to);
  return isRefusal(beneficiary) ? beneficiary : toQuestion({ ...question, beneficiary });
}

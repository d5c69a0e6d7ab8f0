// Simulates what the plan of a verb that has `sets` would tell the policy, from its arguments and the given places.

import { mayBeWorkload, restartQuestions } from "../../approvals/policy/like-apply.ts";
import { quantityKeys } from "../../core/policy/edit-keys.ts";
import type { ImpliedQuestion, Question } from "../../core/policy/policy.ts";
import { type EditContext, withEdits } from "./edit-questions.ts";

/** `question.sets` replaces the keys that the arguments give. */
export function simulateEdits(action: EditContext["action"], question: Question): Question {
  if (action.sets === undefined) return question;
  const isQuantity = quantityKeys.has(action.name) && { isQuantity: true as const };
  const given = question.sets?.map((assignment) => ({ ...assignment, ...isQuantity }));
  const plan = { changes: [], risks: [], ...(given && { sets: given }) };
  const asked = withEdits({ action, args: question.args, plan, environmentOf: () => "" }, question);
  return { ...asked, implied: [...(asked.implied ?? []), ...scaleQuestions(asked), ...userRestarts(asked)] };
}

/** The given places stand for the workload, also where they name its autoscaler. */
function scaleQuestions({ verb, args: { target }, sets = [], places }: Question): readonly ImpliedQuestion[] {
  if (verb !== "autoscale") return [];
  const args = target === undefined ? {} : { target };
  const bounds = sets.flatMap(({ value }) => (/^\d+$/.test(value ?? "") ? [Number(value)] : []));
  if (bounds.length === 0) return [{ verb: "scale", args, places }];
  return bounds.flatMap((after) => {
    const scaled = places.map((place) => ({ ...place, replicas: { before: place.replicas?.before ?? 0, after } }));
    return [{ verb: "scale", args: { ...args, replicas: String(after) }, places: scaled }];
  });
}

/** Each workload among the places of `set config` is a user that restarts. Without any, the ConfigMap stands for them. */
function userRestarts(question: Question): readonly ImpliedQuestion[] {
  if (question.verb !== "set config") return [];
  const named = restartQuestions({ ...question, places: question.places.filter(mayBeWorkload), implied: [] });
  const restarts = named.length > 0 ? named : [{ verb: "restart", args: {}, places: question.places }];
  return restarts.map((restart) => ({ ...restart, needsRule: true }));
}

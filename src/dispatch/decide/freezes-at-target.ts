// Lists the verbs that each freeze blocks at a target, by simulating the policy question of every changing verb.
import { findBlockingFreeze, withFreezes } from "../../approvals/freezes/manual-freezes.ts";
import type { Question } from "../../core/policy/policy.ts";
import type { FreezeQuery, FreezeTimes } from "../../core/ports/freezes.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { listFreezes } from "../emergencies/known-freezes.ts";
import { freezesOrRefusal } from "../emergencies/read-freezes.ts";
import { type LiveSimulationDeps, readPlaces, simulateAtPlaces } from "../plan/simulate-live.ts";

type SimDeps = LiveSimulationDeps & Pick<Deps, "policy" | "freezesNow" | "log">;

export async function freezesAtTarget(
  deps: SimDeps,
  now: number,
  query: FreezeQuery,
): Promise<readonly FreezeTimes[] | Refusal> {
  const [listed, manual] = [await listFreezes(deps, now), await freezesOrRefusal(deps)];
  if (isRefusal(listed)) return listed;
  if (isRefusal(manual)) return manual;
  const questions = await simulateAll(deps, query);
  if (isRefusal(questions)) return questions;
  const policy = withFreezes(deps.policy(), manual);
  return listed.flatMap((times) => {
    const at = times.begins ?? now;
    const freeze = policy.freezes.find(({ name }) => name === times.name);
    if (freeze === undefined) return [];
    const stopped = questions.filter(
      ({ question }) => findBlockingFreeze({ ...policy, freezes: [freeze] }, { ...question, now: at }) !== null,
    );
    return stopped.length === 0 ? [] : [{ ...times, stops: stopped.map(({ verb }) => verb) }];
  });
}

interface VerbQuestion {
  readonly verb: string;
  readonly question: Question;
}

async function simulateAll(deps: SimDeps, { target, person }: FreezeQuery): Promise<readonly VerbQuestion[] | Refusal> {
  const places = await readPlaces(deps.clusters.as({ kind: "person", person, role: null }), target);
  const questions: VerbQuestion[] = [];
  for (const { name: verb, kind } of deps.verbs.values()) {
    if (kind !== "change") continue;
    const question = await simulateAtPlaces(deps, { verb, target, args: {}, gains: null }, { person, places });
    if (isRefusal(question)) return question;
    questions.push({ verb, question });
  }
  return questions;
}

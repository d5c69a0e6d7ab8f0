// Lists the verbs that each freeze blocks at a target, by simulating the policy question of every changing verb.
import { findBlockingFreeze } from "../../approvals/freezes/manual-freezes.ts";
import type { Question } from "../../core/policy/policy.ts";
import type { FreezeQuery, FreezeTimes } from "../../core/ports/freezes.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { listFreezes } from "../emergencies/known-freezes.ts";
import { freezesOrRefusal } from "../emergencies/read-freezes.ts";
import { readPlaces, simulateAtPlaces } from "../plan/simulate-live.ts";
import { withStoredFreezes } from "./decide-now.ts";
import { maySeeFreeze } from "./may-see-freeze.ts";

export async function freezesAtTarget(
  deps: Deps,
  now: number,
  query: FreezeQuery,
): Promise<readonly FreezeTimes[] | Refusal> {
  const listed = await listFreezes(deps, now, (freeze) => maySeeFreeze(deps, query.person, freeze));
  const manual = await freezesOrRefusal(deps);
  if (isRefusal(listed)) return listed;
  if (isRefusal(manual)) return manual;
  const questions = await simulateAll(deps, query);
  if (isRefusal(questions)) return questions;
  // An outside system does not change the target, so it must not make a neighbour's freeze appear here.
  const inClusters = questions.filter(({ question }) => question.places.every(({ system }) => system === undefined));
  const [first] = inClusters;
  if (first === undefined) return [];
  const places = inClusters.flatMap(({ question }) => question.places);
  const policy = await withStoredFreezes(deps, manual, { question: { ...first.question, places } });
  return listed.flatMap((times) => {
    const at = times.begins ?? now;
    const freeze = policy.freezes.find(({ name }) => name === times.name);
    if (freeze === undefined) return [];
    const stopped = (freeze.narrow === undefined ? questions : inClusters).filter(
      ({ question }) => findBlockingFreeze({ ...policy, freezes: [freeze] }, { ...question, now: at }) !== null,
    );
    return stopped.length === 0 ? [] : [{ ...times, stops: stopped.map(({ verb }) => verb) }];
  });
}

interface VerbQuestion {
  readonly verb: string;
  readonly question: Question;
}

async function simulateAll(deps: Deps, { target, person }: FreezeQuery): Promise<readonly VerbQuestion[] | Refusal> {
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

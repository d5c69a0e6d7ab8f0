// Lists the verbs that each freeze blocks at a target, by simulating the policy question of every changing verb.
import { frozenBy, withFreezes } from "../../approvals/freezes/manual-freezes.ts";
import type { Question } from "../../core/policy/policy.ts";
import type { FreezeQuery, FreezeTimes } from "../../core/ports/freezes.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { listFreezes } from "../emergencies/known-freezes.ts";
import { freezesOrRefusal } from "../emergencies/read-freezes.ts";
import { type LiveSimulationDeps, placesSeen, simulateAtPlaces } from "../plan/simulate-live.ts";

type View = LiveSimulationDeps & Pick<Deps, "policy" | "freezesNow" | "log">;

export async function freezesAtTarget(
  deps: View,
  now: number,
  there: FreezeQuery,
): Promise<readonly FreezeTimes[] | Refusal> {
  const [known, set] = [await listFreezes(deps, now), await freezesOrRefusal(deps)];
  if (isRefusal(known)) return known;
  if (isRefusal(set)) return set;
  const asked = await changesThere(deps, there);
  if (isRefusal(asked)) return asked;
  const policy = withFreezes(deps.policy(), set);
  return known.flatMap((one) => {
    const at = one.begins ?? now;
    const freeze = policy.freezes.find(({ name }) => name === one.name);
    if (freeze === undefined) return [];
    const stopped = asked.filter(
      ({ question }) => frozenBy({ ...policy, freezes: [freeze] }, { ...question, now: at }) !== null,
    );
    return stopped.length === 0 ? [] : [{ ...one, stops: stopped.map(({ verb }) => verb) }];
  });
}

interface AskedAbout {
  readonly verb: string;
  readonly question: Question;
}

async function changesThere(deps: View, { target, person }: FreezeQuery): Promise<readonly AskedAbout[] | Refusal> {
  const places = await placesSeen(deps.clusters.as({ kind: "person", person, role: null }), target);
  const asked: AskedAbout[] = [];
  for (const { name: verb, kind } of deps.verbs.values()) {
    if (kind !== "change") continue;
    const question = await simulateAtPlaces(deps, { verb, target, args: {}, gains: null }, { person, places });
    if (isRefusal(question)) return question;
    asked.push({ verb, question });
  }
  return asked;
}

// Matches a policy rule against a question, place by place, and gives a reason for each condition.

import type { Match } from "../../core/policy/match.ts";
import type { Because, Place, Question } from "../../core/policy/policy.ts";
import { asDeployments } from "./as-deployments.ts";
import { type Condition, combineConditions, type Holds, holdsAs, type Stance } from "./condition.ts";
import { agentConditions } from "./match-agent.ts";
import { ifConditions } from "./match-if.ts";
import { placeConditions } from "./match-place.ts";
import { timeConditions } from "./match-time.ts";
import { peopleConditions, whatConditions, withVerifiedGroups } from "./match-who.ts";

export interface MatchResult {
  /** Indexes of the places where the rule matches; `[0]` for a question without places that matches. */
  readonly places: ReadonlySet<number>;
  /** The places where every condition certainly holds. Only there does a rule allow, or replace another. */
  readonly surely: ReadonlySet<number>;
  /** The places where it would certainly match if the requester had signed in. */
  readonly ifLinked: ReadonlySet<number>;
  /** The places where no condition certainly fails. */
  readonly possibly: ReadonlySet<number>;
  readonly because: readonly Because[];
  /** How it would match if each Rollout were a Deployment. Absent where that makes no difference. */
  readonly ofDeployments?: MatchResult;
  /** The `places` that match only for that reason. */
  readonly onlyAsDeployment?: ReadonlySet<number>;
}

/** Which of the question's places the rule matches; the conditions that ask about no place must hold as well. */
export function matchQuestion(
  name: string,
  match: Match,
  stance: Stance,
  given: Question,
  /** Conditions that depend on more of the rule than its `when`. */
  more: (place: Place) => readonly Condition[] = () => [],
): MatchResult {
  const own = matchAsAsked({ name, match, stance, more }, given);
  const rewritten = asDeployments(match, given);
  if (rewritten === null) return own;
  const matched = { ...own, ofDeployments: matchAsAsked({ name, match, stance, more }, rewritten) };
  return stance === "permits" ? matched : withRollouts(name, matched);
}

/** Adds the Rollouts that the rule would match as Deployments. It does not match them surely, so it allows nothing there. */
export function withRollouts(name: string, matched: MatchResult): MatchResult {
  const { ofDeployments: other } = matched;
  const added = new Set([...(other?.places ?? [])].filter((index) => !matched.places.has(index)));
  if (other === undefined || added.size === 0) return matched;
  const note = { rule: name, message: "what restricts a Deployment also restricts a Rollout", holds: true, of: [] };
  return {
    ...matched,
    places: new Set([...matched.places, ...added]),
    onlyAsDeployment: added,
    because: [note, ...other.because],
  };
}

interface Matching {
  readonly name: string;
  readonly match: Match;
  readonly stance: Stance;
  readonly more: (place: Place) => readonly Condition[];
}

function matchAsAsked({ name, match, stance, more }: Matching, given: Question): MatchResult {
  const question = withVerifiedGroups(match, given);
  const general = [
    ...whatConditions(match, question),
    ...peopleConditions(match, question, stance === "denies"),
    ...agentConditions(match, question),
    ...timeConditions(match, question.now),
  ];
  const places = question.places.length === 0 ? [nowhere] : question.places;
  const celAt = ifConditions(match, question);
  const tried = places.map((place, index) => [...placeConditions(match, place), ...celAt(index), ...more(place)]);
  const outcomes = tried.map((conditions) => combineConditions([...general, ...conditions]));
  const where = (fits: (holds: Holds) => boolean) =>
    new Set(outcomes.flatMap((holds, index) => (fits(holds) ? [index] : [])));
  const nodeOf = (condition: Condition) => because(name, stance, condition);
  return {
    places: where((holds) => holdsAs(stance, holds)),
    surely: where((holds) => holds === "yes"),
    ifLinked: where((holds) => holds === "unlinked"),
    possibly: where((holds) => holds !== "no"),
    because: [
      ...general.map(nodeOf),
      ...perPlace(
        name,
        places,
        tried.map((each) => each.map(nodeOf)),
      ),
    ],
  };
}

/** The placeholder for a question without a cluster, such as `halt`. Only rules without place conditions match it. */
const nowhere: Place = { cluster: "", environment: "", namespace: null, kind: "", name: "-", labels: {} };

export function describePlace(place: Place): string {
  if (place.cluster === "") return place.name === "-" ? "no cluster" : "all clusters";
  if (place.system !== undefined) return place.cluster === "" ? place.system : `${place.system} of ${place.cluster}`;
  const namespace = place.namespace === null ? "" : `${place.namespace}/`;
  const object = place.name === "" ? place.kind : `${place.kind}/${place.name}`;
  return `${place.cluster}:${namespace}${object}`;
}

function because(rule: string, stance: Stance, { description, holds }: Condition): Because {
  const taken = holds === "open" && stance !== "permits" ? "; taken to match, since this rule restricts" : "";
  return { rule, message: `${description}${taken}`, holds: holdsAs(stance, holds), of: [] };
}

function perPlace(name: string, places: readonly Place[], tried: readonly (readonly Because[])[]): readonly Because[] {
  if (tried.every((conditions) => conditions.length === 0)) return [];
  if (tried.length === 1) return tried[0] ?? [];
  return tried.map((of, index) => {
    const place = places[index] ?? nowhere;
    return { rule: name, message: describePlace(place), holds: of.every((condition) => condition.holds), of };
  });
}

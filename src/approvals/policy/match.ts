// Matches a policy rule against a question, place by place, and gives a reason for each condition.

import type { Match } from "../../core/policy/match.ts";
import type { Because, Place, Question } from "../../core/policy/policy.ts";
import { asDeployments } from "./as-deployments.ts";
import { type Condition, type ConditionResult, combineConditions, countsAsMatch, type Stance } from "./condition.ts";
import { agentConditions } from "./match-agent.ts";
import { ifConditions } from "./match-if.ts";
import { placeConditions } from "./match-place.ts";
import { lengthConditions, setsConditions } from "./match-sets.ts";
import { timeConditions } from "./match-time.ts";
import { commandConditions, peopleConditions, withVerifiedGroups } from "./match-who.ts";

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
  original: Question,
  /** Conditions that depend on more of the rule than its `when`. */
  more: (place: Place) => readonly Condition[] = () => [],
): MatchResult {
  const result = matchWithoutRewrite({ name, match, stance, more }, original);
  const rewritten = asDeployments(match, original);
  if (rewritten === null) return result;
  const matched = { ...result, ofDeployments: matchWithoutRewrite({ name, match, stance, more }, rewritten) };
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

function matchWithoutRewrite({ name, match, stance, more }: Matching, original: Question): MatchResult {
  const question = withVerifiedGroups(match, original);
  const general = [
    ...commandConditions(match, question),
    ...setsConditions(match, question),
    ...lengthConditions(match, question),
    ...peopleConditions(match, question, stance === "denies"),
    ...agentConditions(match, question),
    ...timeConditions(match, question.now),
  ];
  const places = question.places.length === 0 ? [noPlace] : question.places;
  const celConditionsAt = ifConditions(match, question);
  const placeResults = places.map((place, index) => [
    ...placeConditions(match, place),
    ...celConditionsAt(index),
    ...more(place),
  ]);
  const outcomes = placeResults.map((conditions) => combineConditions([...general, ...conditions]));
  const placesWhere = (predicate: (holds: ConditionResult) => boolean) =>
    new Set(outcomes.flatMap((holds, index) => (predicate(holds) ? [index] : [])));
  const toNode = (condition: Condition) => reasonNode(name, stance, condition);
  return {
    places: placesWhere((holds) => countsAsMatch(stance, holds)),
    surely: placesWhere((holds) => holds === "yes"),
    ifLinked: placesWhere((holds) => holds === "unlinked"),
    possibly: placesWhere((holds) => holds !== "no"),
    because: [
      ...general.map(toNode),
      ...groupByPlace(
        name,
        places,
        placeResults.map((conditions) => conditions.map(toNode)),
      ),
    ],
  };
}

/** The placeholder for a question without a cluster, such as `halt`. Only rules without place conditions match it. */
const noPlace: Place = { cluster: "", environment: "", namespace: null, kind: "", name: "-", labels: {} };

export function describePlace(place: Place): string {
  if (place.isHidden === true) return `a ${place.kind} on ${place.cluster} that the requester may not read`;
  if (place.system !== undefined && place.kind === "database") return `database ${place.name}`;
  if (place.cluster === "") return place.name === "-" ? "no cluster" : "all clusters";
  if (place.system !== undefined) return place.cluster === "" ? place.system : `${place.system} of ${place.cluster}`;
  const namespace = place.namespace === null ? "" : `${place.namespace}/`;
  const object = place.name === "" ? place.kind : `${place.kind}/${place.name}`;
  return `${place.cluster}:${namespace}${object}`;
}

function reasonNode(rule: string, stance: Stance, { description, holds, lacks }: Condition): Because {
  const note = holds === "open" && stance !== "permits" ? "; taken to match, since this rule restricts" : "";
  return {
    rule,
    message: `${description}${note}`,
    holds: countsAsMatch(stance, holds),
    of: [],
    ...(lacks && { lacks }),
  };
}

function groupByPlace(
  name: string,
  places: readonly Place[],
  placeResults: readonly (readonly Because[])[],
): readonly Because[] {
  if (placeResults.every((conditions) => conditions.length === 0)) return [];
  if (placeResults.length === 1) return placeResults[0] ?? [];
  return placeResults.map((of, index) => {
    const place = places[index] ?? noPlace;
    return { rule: name, message: describePlace(place), holds: of.every((condition) => condition.holds), of };
  });
}

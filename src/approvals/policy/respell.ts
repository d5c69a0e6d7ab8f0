// Gives a question the spellings that a CEL expression has for its names, so that the expression can be tried with both.

import { asGroupName } from "../../core/ids.ts";
import type { Place, PolicyRequester, Question } from "../../core/policy/policy.ts";
import { spellingKey } from "../../core/text/spelling.ts";

type Respell = (name: string) => string;

/** Returns null if no name of the question is another spelling of a text in the expression. */
export function respellQuestion(question: Question, expression: string): Question | null {
  const texts = [...expression.matchAll(/"([^"]*)"|'([^']*)'/g)].map(([, double, single]) => double ?? single ?? "");
  const byKey = new Map(texts.map((text) => [spellingKey(text), text]));
  byKey.delete("");
  if (byKey.size === 0) return null;

  let differs = false;
  const respell: Respell = (name) => {
    const other = texts.includes(name) ? name : (byKey.get(spellingKey(name)) ?? name);
    differs ||= other !== name;
    return other;
  };
  const { places, who, beneficiary } = question;
  const respelled: Question = {
    ...question,
    places: places.map((place) => respellPlace(place, respell)),
    who: respellPerson(who, respell),
    ...(beneficiary && { beneficiary: respellPerson(beneficiary, respell) }),
  };
  return differs ? respelled : null;
}

function respellPlace(place: Place, respell: Respell): Place {
  const { cluster, environment, system, name, labels } = place;
  return {
    ...place,
    cluster: respell(cluster),
    environment: respell(environment),
    labels: Object.fromEntries(Object.entries(labels).map(([key, value]) => [respell(key), respell(value)])),
    ...(system !== undefined && { system: respell(system), name: respell(name) }),
  };
}

function respellPerson(who: PolicyRequester, respell: Respell): PolicyRequester {
  const groups = who.groups.map((group) => asGroupName(respell(group)));
  return { ...who, groups, ...(who.onCall && { onCall: who.onCall.map(respell) }) };
}

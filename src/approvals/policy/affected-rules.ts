// Says which rules hold for an object that a change affects.

import { getOrCompute } from "../../core/async/memoize.ts";
import { type AffectedPlace, placeKey } from "../../core/policy/affected.ts";
import type { Policy, Question, Rule } from "../../core/policy/policy.ts";
import { matchRule } from "./match-rule.ts";

interface Situation {
  readonly keepsLimits: boolean;
  readonly onlyByKind: boolean;
  /** Which rules about the deletion of a kind are left out, because no such object is deleted here. */
  readonly spares: "namespaces" | "all" | "none";
  /** The `placeKey` of the written object whose rules it shares. */
  readonly sharesWith: string | undefined;
}

/** `written` is the question about the written objects. */
export function policyAt(policy: Policy, written: Question): (asked: Question, place: AffectedPlace) => Policy {
  const known = new Map<string, Policy>();
  const causes = new Map(
    Object.entries(written.affects ?? {}).flatMap(([key, places]) => places.map((place) => [place, key] as const)),
  );

  return (asked, place) => {
    const situation: Situation = {
      keepsLimits: place.isScaled === true,
      onlyByKind: place.onlyByKind === true,
      spares: asked.verb === "delete" ? findSpared(place) : "none",
      sharesWith: place.sharesRules === true ? causes.get(place) : undefined,
    };
    const narrowed = getOrCompute(known, JSON.stringify(situation), () => narrowPolicy(policy, written, situation));
    return place.original === undefined ? narrowed : withoutDecided(narrowed, { ...asked, places: [place.original] });
  };
}

function findSpared({ operation, kind, namespace, isRelated }: AffectedPlace): Situation["spares"] {
  if (operation !== "delete") return isRelated === true ? "all" : "namespaces";
  // No Namespace is inside a namespace.
  return kind === "" && namespace !== null ? "namespaces" : "none";
}

function narrowPolicy(whole: Policy, written: Question, situation: Situation): Policy {
  const { keepsLimits, onlyByKind, spares, sharesWith } = situation;
  const policy = onlyByKind ? aboutKinds(whole) : whole;

  const isSpared = ({ match: { verbs, kinds } }: Rule): boolean => {
    if (spares === "none") return false;
    return kinds.join() === "namespace" || (spares === "all" && verbs.length > 0 && kinds.length > 0);
  };
  const rules = policy.rules
    .filter((rule) => !isSpared(rule))
    .map((rule) => (keepsLimits ? rule : withoutLimits(rule)));

  const places = written.places.filter((place) => placeKey(place) === sharesWith);
  return places.length === 0 ? { ...policy, rules } : withoutDecided({ ...policy, rules }, { ...written, places });
}

function aboutKinds(policy: Policy): Policy {
  const namesKinds = ({ match }: Pick<Rule, "match">): boolean => match.kinds.length > 0;
  const rules = policy.rules.map((rule) => (namesKinds(rule) ? rule : asMet(rule)));
  return { ...policy, rules, freezes: policy.freezes.filter(namesKinds) };
}

/** It demands nothing more, and still replaces what it names. */
const asMet = (rule: Rule): Rule => ({ ...rule, effect: { kind: "allow" } });

function withoutLimits({ limits: _, ...rule }: Rule): Rule {
  return rule;
}

function withoutDecided(policy: Policy, decided: Question): Policy {
  const rules = policy.rules.map((rule): Rule => {
    const isDecided = matchRule(rule, policy, decided).places.size > 0;
    return isDecided ? asMet(rule) : rule;
  });
  return { ...policy, rules };
}

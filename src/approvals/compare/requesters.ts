// Lists the people for whom two policies are compared: one for each group, and all whose groups change.

import type { Config } from "../../core/config/config.ts";
import type { GroupName } from "../../core/ids.ts";
import { parseSubject } from "../../core/person.ts";
import { withNestedGroups, withParentGroups } from "../../core/policy/groups.ts";
import type { PolicyRequester, Rule } from "../../core/policy/policy.ts";
import type { SimulatedPerson } from "../../core/policy/policy-case.ts";
import { simulatedRequester } from "../simulate/simulated-person.ts";
import { isPerson, listMembers, slackGroup } from "./members.ts";
import { both, isSame, type Pair } from "./pair.ts";

export interface Requester {
  /** Groups or people that get the same decisions. A person is a Slack member id. */
  readonly names: readonly string[];
  /** All of the names are single people. */
  readonly isPersonal: boolean;
  readonly variant?: "signed-out" | "agent";
  readonly who: Pair<PolicyRequester>;
  /** What is said of one of these is not repeated for this one. */
  readonly like: readonly Requester[];
}

/** The pairs of a group that a changed rule names and any other that a rule names, the most named first. */
function* listPairs(rules: readonly Rule[], changed: readonly Rule[]): Generator<readonly GroupName[]> {
  const uses = Map.groupBy(
    rules.flatMap(({ match }) => match.groups),
    (name) => name,
  );
  const others = new Set([...uses].sort((a, b) => b[1].length - a[1].length).map(([name]) => name));
  for (const first of new Set(changed.flatMap(({ match }) => match.groups))) {
    others.delete(first);
    for (const second of others) yield [first, second];
  }
}

/** Of pairs of groups, and of the sets of groups that the file gives people. */
const maxCombinations = 12;

/** Yields them one by one, so that the caller can stop at its limit. */
export function* listRequesters(configs: Pair<Config>, changed: readonly Rule[]): Generator<Requester> {
  const make = withVariants(configs, changed);
  const memberOf = (...groups: GroupName[]) =>
    both(configs, (config) => ({ groups, unverified: groups.filter((name) => isOnlyInSlack(config, name)) }));
  yield* make(["people in no group"], memberOf());
  const kept = new Set(configs[1].policy.groups.map(({ name }) => name));
  const singles = new Map<GroupName, Requester[]>();
  const alone = (groups: readonly GroupName[]) => groups.flatMap((name) => singles.get(name) ?? []);
  for (const { name } of configs[0].policy.groups.filter((group) => kept.has(group.name))) {
    singles.set(name, make([name], memberOf(name)));
    yield* alone([name]);
  }
  const rules = configs.flatMap(({ policy }) => policy.rules);
  const left = { pairs: maxCombinations, sets: maxCombinations };
  for (const pair of listPairs(rules, changed)) {
    if (left.pairs-- === 0) break;
    if (pair.every((name) => singles.has(name)))
      yield* make([`people in both ${pair.join(" and ")}`], memberOf(...pair), { like: alone(pair) });
  }
  const subjects = new Set(rules.flatMap(({ match }) => match.subjects ?? []));
  for (const subject of subjects) {
    const person = parseSubject(subject) === null ? { userId: subject } : { subject };
    yield* make([subject], [person, person], { isPersonal: true });
  }
  for (const { names, groups } of listMembers(configs)) {
    const people = both(groups, (own) => ({ groups: own, unverified: names[0]?.startsWith(slackGroup) ? own : [] }));
    const rest = names.filter((name) => !subjects.has(name));
    if (rest.length > 0 && (!isSame(groups) || (groups[0].length > 1 && left.sets-- > 0)))
      yield* make(rest, people, { like: isSame(groups) ? alone(groups[0]) : [], isPersonal: rest.every(isPerson) });
  }
}

/** Adds the same people when they are not signed in, and their agents if the change is about agents. */
function withVariants(configs: Pair<Config>, changed: readonly Rule[]) {
  const hasSignIn = configs.some(({ identity }) => identity !== null);
  const asksAgents =
    changed.some(({ match }) => match.agent !== undefined) || !isSame(both(configs, ({ policy }) => policy.agents));
  return (
    names: readonly string[],
    people: Pair<Person>,
    { like = [], isPersonal = false }: Traits = {},
  ): Requester[] => {
    const as = (more: Person) => both(configs, (config, side) => toRequester(config, { ...people[side], ...more }));
    const self = { names, isPersonal, who: as({}), like: like.filter((one) => one.variant === undefined) };
    const variant = (kind: NonNullable<Requester["variant"]>, more: Person): Requester[] => [
      { ...self, variant: kind, who: as(more), like: [self, ...like.filter((one) => (one.variant ?? kind) === kind)] },
    ];
    return [
      self,
      ...(hasSignIn ? variant("signed-out", { assurance: "directory" }) : []),
      ...(asksAgents ? variant("agent", { agent: "any" }) : []),
    ];
  };
}

type Traits = Partial<Pick<Requester, "like" | "isPersonal">>;

type Person = SimulatedPerson & { readonly unverified?: readonly GroupName[]; readonly agent?: string };

function toRequester({ policy: { groups }, identity }: Config, person: Person): PolicyRequester {
  const { unverified = [], agent } = person;
  const people = { groups, issuer: identity?.provider.issuer ?? null };
  const who = { ...simulatedRequester(people, person), ...(agent && { agent }) };
  if (unverified.length === 0) return who;
  const own = who.groups.filter((name) => person.groups?.includes(name) && !unverified.includes(name));
  const verified = withParentGroups(groups, own);
  return { ...who, weakGroups: who.groups.filter((name) => !verified.includes(name)) };
}

/** Such a group allows nothing where a rule requires sign-in. */
function isOnlyInSlack({ policy: { groups } }: Config, group: GroupName): boolean {
  const nested = withNestedGroups(groups, group);
  return groups.every(
    ({ name, members, idpGroups = [] }) => !nested.includes(name) || members.length + idpGroups.length === 0,
  );
}

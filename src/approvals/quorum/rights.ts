// By what somebody's vote on a request counts: the groups that they are in themselves, and those that others lent them.

import type { GroupName, HumanId } from "../../core/ids.ts";
import type { Loan } from "../../core/person.ts";
import type { Requirement } from "../../core/policy/policy.ts";
import type { Request } from "../../core/records/request.ts";
import type { Standing } from "../lifecycle/events.ts";
import { type Demands, isKnownEnough, sureGroups } from "./assured.ts";
import { type Way, waysToCast } from "./casting.ts";
import { isOwn } from "./own.ts";
import type { Voter } from "./quorum.ts";

export interface Rights {
  /** By which an approval counts. */
  readonly groups: readonly GroupName[];
  /** By which it counts in somebody else's place, and whose place that is. */
  readonly lent: readonly { readonly by: HumanId; readonly groups: readonly GroupName[] }[];
  /** All of them together, those that are known weakly or too long ago as well: by these one may deny. */
  readonly all: readonly GroupName[];
}

type Holding = Pick<Standing, "groups" | "weakGroups" | "lapsedGroups" | "lent" | "alsoKnownAs">;
type Own = Pick<Request, "requirement" | "requester" | "authors" | "beneficiary">;

/**
 * Nobody's right is used on what they asked for or wrote, not by their delegate either; and what somebody holds only
 * weakly they lend only weakly.
 */
export function rightsOn(request: Own, human: HumanId, standing: Holding): Rights {
  const demands = request.requirement ?? {};
  const self = oneId(human, standing.alsoKnownAs);
  const loans = (standing.lent ?? []).filter(
    (loan) => idOf(loan) !== self && !isOwn(request, loan.by.human, loan.alsoKnownAs),
  );
  const lent = loans.map((loan) => ({ by: idOf(loan), groups: countsFor(demands, loan) }));
  return {
    groups: sureGroups(demands, standing),
    lent: lent.filter(({ groups }) => groups.length > 0),
    all: [...new Set([standing, ...loans].flatMap(({ groups, lapsedGroups = [] }) => [...groups, ...lapsedGroups]))],
  };
}

/** The places that somebody's approval can take, where it is cast in these ways: what it is to the quorum. */
export function placesOn(request: Own, { human, standing, ways }: Casts): Pick<Voter, "groups" | "lent"> {
  const rights = ways.map(({ asked, as }) => {
    const { groups, lent } = rightsOn({ ...request, requirement: asked }, human, standing);
    return { groups: as(groups), lent: lent.map((one) => ({ by: one.by, groups: as(one.groups) })) };
  });
  const lent = rights.flatMap((one) => one.lent);
  return { groups: rights.flatMap((one) => one.groups), ...(lent.length === 0 ? {} : { lent }) };
}

interface Casts {
  readonly human: HumanId;
  readonly standing: Holding;
  readonly ways: readonly Way[];
}

/** The places that it could take at best: only the fresh sign-in is still to come. */
export function bestPlacesOn(
  request: Own & { readonly requirement: Requirement },
  human: HumanId,
  standing: Holding & Pick<Standing, "assurance">,
): Pick<Voter, "groups" | "lent"> {
  const ways = waysToCast(request.requirement).filter(({ asked }) => isKnownEnough(asked, standing.assurance));
  return placesOn(request, { human, standing, ways });
}

/** All groups by which an approval counts, whoever's they are. */
export function approvingGroups({ groups, lent }: Rights): readonly GroupName[] {
  return [...new Set([...groups, ...lent.flatMap((one) => one.groups)])];
}

/** For the top tiers the delegator must be known as surely as somebody who votes themselves. */
function countsFor(demands: Demands, { groups, weakGroups, assurance }: Loan): readonly GroupName[] {
  return isKnownEnough(demands, assurance) ? sureGroups(demands, { groups, weakGroups }) : [];
}

/** The same for every id of one human, whichever a vote or a loan was written under: nobody fills two places by two ids. */
export function oneId(human: HumanId, alsoKnownAs: readonly HumanId[] = []): HumanId {
  return [human, ...alsoKnownAs].reduce((first, id) => (id < first ? id : first));
}

function idOf({ by, alsoKnownAs }: Loan): HumanId {
  return oneId(by.human, alsoKnownAs);
}

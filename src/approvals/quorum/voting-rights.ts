// Computes the groups that a person's vote on a request counts for: their own, and those delegated to them.

import type { GroupName, HumanId } from "../../core/ids.ts";
import { answerAgeField, type DelegatedRights, type Person } from "../../core/person.ts";
import type { Requirement } from "../../core/policy/policy.ts";
import type { Request } from "../../core/records/request.ts";
import type { Eligibility } from "../lifecycle/events.ts";
import { type AssuranceDemands, meetsAssurance, verifiedGroups } from "./assurance.ts";
import { isOwnRequest } from "./own-request.ts";
import { modesOpenTo } from "./passkeys.ts";
import type { Voter } from "./quorum.ts";
import { listVoteModes, type VoteMode } from "./vote-conditions.ts";

export interface Rights {
  /** The person's own groups that count for an approval. */
  readonly groups: readonly GroupName[];
  /** Delegated groups that count for an approval, with their delegator. */
  readonly delegated: readonly { readonly by: HumanId; readonly groups: readonly GroupName[] }[];
  /** All groups, including unverified and expired ones. These count for denying. */
  readonly all: readonly GroupName[];
}

type Memberships = Pick<Eligibility, "groups" | "weakGroups" | "lapsedGroups" | "delegated" | "alsoKnownAs">;
type RequestParties = Pick<Request, "requirement" | "requester" | "authors" | "beneficiary">;

/**
 * Nobody's right is used on their own request, not even by a delegate. An unverified group stays unverified when
 * delegated.
 */
export function votingRights(request: RequestParties, human: HumanId, eligibility: Memberships): Rights {
  const demands = request.requirement ?? {};
  const self = canonicalHumanId(human, eligibility.alsoKnownAs);
  const delegations = (eligibility.delegated ?? []).filter(
    (delegation) =>
      delegatorId(delegation) !== self && !isOwnRequest(request, delegation.by.human, delegation.alsoKnownAs),
  );
  const delegated = delegations.map((delegation) => ({
    by: delegatorId(delegation),
    groups: delegatedGroups(demands, delegation),
  }));
  return {
    groups: verifiedGroups(demands, eligibility),
    delegated: delegated.filter(({ groups }) => groups.length > 0),
    all: [
      ...new Set(
        [eligibility, ...delegations].flatMap(({ groups, lapsedGroups = [] }) => [...groups, ...lapsedGroups]),
      ),
    ],
  };
}

/** The slots that a person's approval can fill in these vote modes, in the form that the quorum solver takes. */
export function fillableSlots(
  request: RequestParties,
  { human, eligibility, ways }: VoterModes,
): Pick<Voter, "groups" | "delegated"> {
  const rights = ways.map(({ asked, as }) => {
    const { groups, delegated } = votingRights({ ...request, requirement: asked }, human, eligibility);
    return { groups: as(groups), lent: delegated.map((d) => ({ by: d.by, groups: as(d.groups) })) };
  });
  const delegated = rights.flatMap((right) => right.lent);
  return { groups: rights.flatMap((right) => right.groups), ...(delegated.length === 0 ? {} : { delegated }) };
}

interface VoterModes {
  readonly human: HumanId;
  readonly eligibility: Memberships;
  readonly ways: readonly VoteMode[];
}

/** The slots that the approval could fill, assuming that a fresh sign-in follows. */
export function potentialSlots(
  request: RequestParties & { readonly requirement: Requirement },
  human: HumanId,
  eligibility: Memberships & Pick<Eligibility, "assurance" | "lacksPasskey">,
): Pick<Voter, "groups" | "delegated"> {
  const modes = modesOpenTo(eligibility, listVoteModes(request.requirement));
  const ways = modes.filter(({ asked }) => meetsAssurance(asked, eligibility.assurance));
  return fillableSlots(request, { human, eligibility, ways });
}

/** All groups that count for an approval, own or delegated. */
export function approvingGroups({ groups, delegated }: Rights): readonly GroupName[] {
  return [...new Set([...groups, ...delegated.flatMap((d) => d.groups)])];
}

/** Where sign-in is required, the delegator must be verified as well as a direct voter. */
function delegatedGroups(
  demands: AssuranceDemands,
  { groups, weakGroups, assurance }: DelegatedRights,
): readonly GroupName[] {
  return meetsAssurance(demands, assurance) ? verifiedGroups(demands, { groups, weakGroups }) : [];
}

/** Maps all ids of one human to the same id, so that nobody fills two slots under two ids. */
export function canonicalHumanId(human: HumanId, alsoKnownAs: readonly HumanId[] = []): HumanId {
  return [human, ...alsoKnownAs].reduce((first, id) => (id < first ? id : first));
}

function delegatorId({ by, alsoKnownAs }: DelegatedRights): HumanId {
  return canonicalHumanId(by.human, alsoKnownAs);
}

export function eligibilityOf(person: Person): Eligibility {
  const { groups, weakGroups = [], lapsedGroups, unconfirmedGroups, assurance, link, alsoKnownAs, lent } = person;
  return {
    // A configured service account can read, but never vote.
    active: person.runsAs === undefined,
    groups,
    weakGroups,
    ...(lapsedGroups === undefined ? {} : { lapsedGroups }),
    ...(unconfirmedGroups === undefined ? {} : { unconfirmedGroups }),
    ...(person.isLapsed === true && link?.renewal === "on" ? { isRenewing: true } : {}),
    assurance,
    heardAt: link?.seenAt ?? null,
    ...answerAgeField(person),
    ...(alsoKnownAs === undefined ? {} : { alsoKnownAs: [person.human, ...alsoKnownAs] }),
    ...(lent === undefined ? {} : { delegated: lent }),
  };
}

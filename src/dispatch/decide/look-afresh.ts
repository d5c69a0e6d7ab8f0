// Right before something is done that cannot be undone, nobody counts by what was known of them minutes ago.
import { groupsOf } from "../../approvals/quorum/quorum.ts";
import { type Request, standingGlass } from "../../core/records/request.ts";
import type { Deps } from "../deps.ts";
import { votersOf } from "./standings.ts";

/** Who asked, who gains by it, who voted or broke the glass, and the groups by which they may. */
export function lookAfresh({ people, policy }: Pick<Deps, "people" | "policy">, request: Request): void {
  const { requirement, requester, beneficiary, rules } = request;
  const { rules: all, breakGlass } = policy();
  const glass = standingGlass(request);
  const involved = [requester, beneficiary, glass?.by].flatMap((person) => person?.userId ?? []);
  const needed = requirement === null ? [] : [...groupsOf(requirement.need), ...requirement.vetoGroups];
  const letting = all.flatMap(({ name, match }) => (rules.includes(name) ? match.groups : []));
  const breaking = glass === null ? [] : (breakGlass?.groups ?? []);
  const setter = request.powers?.setBy === undefined ? [] : [request.powers.setBy];
  people.forget?.([...involved, ...setter, ...votersOf(request)], [...new Set([...needed, ...letting, ...breaking])]);
}

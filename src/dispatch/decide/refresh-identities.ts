// Clears the cached identities of everybody involved in a request, right before an irreversible step.
import { needGroups } from "../../approvals/quorum/quorum.ts";
import { activeBreakGlassUse, type Request } from "../../core/records/request.ts";
import type { Deps } from "../deps.ts";
import { voterUserIds } from "./voters.ts";

/** Covers the requester, the beneficiary, the voters, the user of break-glass, and the groups that entitle them. */
export function refreshIdentities({ people, policy }: Pick<Deps, "people" | "policy">, request: Request): void {
  const { requirement, requester, beneficiary, rules } = request;
  const { rules: all, breakGlass } = policy();
  const breakGlassUse = activeBreakGlassUse(request);
  const involved = [requester, beneficiary, breakGlassUse?.by].flatMap((person) => person?.userId ?? []);
  const needed = requirement === null ? [] : [...needGroups(requirement.need), ...requirement.vetoGroups];
  const ruleGroups = all.flatMap(({ name, match }) => (rules.includes(name) ? match.groups : []));
  const breakGlassGroups = breakGlassUse === null ? [] : (breakGlass?.groups ?? []);
  const setter = request.powers?.setBy === undefined ? [] : [request.powers.setBy];
  people.forget?.(
    [...involved, ...setter, ...voterUserIds(request)],
    [...new Set([...needed, ...ruleGroups, ...breakGlassGroups])],
  );
}

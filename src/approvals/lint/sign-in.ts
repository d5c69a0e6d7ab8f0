// Warns about settings that need a sign-in if none is configured.
// Such files have always loaded, so these are not errors.

import type { ClusterConfig, PolicyFacts, PolicyProblem } from "../../core/config/config.ts";
import { requiresSignIn } from "../policy/match-who.ts";
import { requiresLinkedAccount } from "../quorum/assurance.ts";

/** Whether the cluster refuses everybody who is not signed in. */
export const needsSignIn = ({ impersonation }: ClusterConfig): boolean => impersonation?.unlinked === null;

export function signInProblems({ issuer, clusters, policy, access }: PolicyFacts): readonly PolicyProblem[] {
  if (issuer !== undefined) return [];
  const warning = (path: PolicyProblem["path"], problem: string, alternative: string): readonly PolicyProblem[] => [
    { path, message: `${problem}, since nobody can sign in. Add “identity”, or ${alternative}`, isWarning: true },
  ];
  const { breakGlass } = policy;
  const roles = access?.roles ?? [];
  const lacksUsers = access?.clusterUsers === undefined && roles.some((role) => role.credentials.includes("binding"));
  return [
    ...(lacksUsers
      ? warning(["access", "roles"], "Nobody can get a grant", "list people in “access.clusterUsers”")
      : []),
    ...roles.flatMap(({ name, credentials }, index) =>
      credentials.includes("token")
        ? warning(
            ["access", "roles", index, "credential"],
            `Nobody can get a token for role “${name}”`,
            "write “credential: binding”",
          )
        : [],
    ),
    ...clusters.flatMap((cluster, index) =>
      needsSignIn(cluster)
        ? warning(
            ["clusters", index, "impersonation"],
            `Nobody can use cluster ${cluster.name}`,
            "remove “impersonation”",
          )
        : [],
    ),
    ...policy.rules.flatMap(({ name, match, effect }, index) => {
      const path = ["policy", "rules", index];
      return [
        ...(effect.kind !== "deny" && requiresSignIn(match)
          ? warning([...path, "when", "assurance"], `Rule “${name}” allows nothing`, "remove “assurance”")
          : []),
        ...(effect.kind !== "deny" && requiresSignIn(match.beneficiary ?? {})
          ? warning([...path, "when", "beneficiary"], `Rule “${name}” gives nobody access`, "remove “assurance”")
          : []),
        ...(effect.kind === "approvals" && requiresLinkedAccount(effect.requirement)
          ? warning(
              [...path, "approvals"],
              `Nobody can approve under rule “${name}”`,
              "remove “assurance” and “stepUp”",
            )
          : []),
      ];
    }),
    ...(breakGlass !== undefined && requiresSignIn(breakGlass)
      ? warning(["breakglass", "assurance"], "Nobody can use break-glass", "remove “assurance”")
      : []),
  ];
}

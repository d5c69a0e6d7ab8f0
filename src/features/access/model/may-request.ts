// Asks the policy whether a person may request the grant that the bot would offer them.

import type { Ports } from "../../../core/ports/index.ts";
import type { Credential, GrantPlace, RoleConfig } from "../../../core/records/access.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { formatDurationArg, minuteMs } from "../../../core/time/duration.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import type { Target } from "../../../core/verbs/params.ts";

const offeredMs = 30 * minuteMs;

export const offeredLength = ({ maxForMs }: RoleConfig): string => formatDurationArg(Math.min(offeredMs, maxForMs));

export async function mayRequest(
  { policy }: Pick<Ports, "policy">,
  candidate: GrantPlace & { readonly role: RoleConfig; readonly credential: Credential },
  context: CommandContext,
): Promise<boolean> {
  const { role, credential, cluster, namespace } = candidate;
  const target: Target = namespace === null ? { kind: "cluster", cluster } : { kind: "namespace", cluster, namespace };
  const as = credential === role.credentials[0] ? {} : { as: credential };
  const args = { person: "me", role: role.name, for: offeredLength(role), ...as };
  const question = await policy.simulate({ verb: "grant", target, args, gains: null }, context.person, context);
  const decision = isRefusal(question) ? question : await policy.decide(question);
  return decision.kind === "allow" || decision.kind === "approvals";
}

export function refuseByPolicy(roles: readonly string[], { cluster, namespace }: GrantPlace): Refusal {
  return refuse(
    "denied-by-policy",
    `The policy does not let you request ${roles.join(" or ")} there now.`,
    `Details: \`/ops can-i grant ${cluster}:${namespace}/ --role ${roles[0]}\``,
  );
}

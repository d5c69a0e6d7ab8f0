// Writes the chat line that requests a recorded role for a shell in a pod.

import type { Ports } from "../../../../core/ports/index.ts";
import { isRecordedRole } from "../../../../core/records/recorded-access.ts";
import { isRefusal, type Refusal, refuse } from "../../../../core/refusal.ts";
import type { CommandContext } from "../../../../core/verbs/context.ts";
import { requireCluster } from "../../../../kubernetes/live/live.ts";
import { identifyGrantee } from "../grantee.ts";
import { mayRequest, offeredLength, refuseByPolicy } from "../may-request.ts";
import { checkRecordedPlace } from "./check-place.ts";
import { narrowestFirst, servesPod } from "./shell-line.ts";

export type RequestPorts = Pick<Ports, "clusters" | "grants" | "policy">;

interface PodPlace {
  readonly cluster: string;
  readonly namespace: string;
  readonly pod: string;
}

/**
 * Returns `grant me ROLE on CLUSTER:NAMESPACE/ for 30m because REASON`, without the slash command, for the narrowest role
 * that would work. The ports are those of the verb `grant`.
 */
export async function findRequestLine(
  ports: RequestPorts,
  { cluster: name, namespace, pod }: PodPlace,
  context: CommandContext,
): Promise<string | Refusal> {
  const { clusters, grants } = ports;
  const cluster = requireCluster(clusters, name);
  if (isRefusal(cluster)) return cluster;

  const serving = grants.catalogue.roles.filter((role) => servesPod(role, namespace, pod));
  const refusals: Refusal[] = [];

  for (const role of narrowestFirst(serving)) {
    const wish = { cluster: name, role, credential: "recorded", isSelf: true } as const;
    const holder = await identifyGrantee(grants, context.person, wish);
    if (isRefusal(holder)) return holder;

    const place = await checkRecordedPlace(grants, cluster, { role, namespace, names: holder.names });
    if (isRefusal(place)) refusals.push(place);
    else if (await mayRequest(ports, { ...wish, namespace }, context))
      return `grant me ${role.name} on ${name}:${namespace}/ for ${offeredLength(role)} because REASON`;
    else refusals.push(refuseByPolicy([role.name], { cluster: name, namespace }));
  }

  return refusals[0] ?? refuseNoRole(grants.catalogue.roles.some(isRecordedRole), pod);
}

function refuseNoRole(hasRecordedRoles: boolean, pod: string): Refusal {
  const message = hasRecordedRoles ? `No recorded role allows a shell in ${pod}.` : "No recorded role is configured.";
  const hint = "The bot's admin can add one with recorded: true under access.roles.";
  return { ...refuse("no-such-role", message, hint), byOthers: true };
}

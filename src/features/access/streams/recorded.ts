// Lists the recorded roles with which a pasted kubectl line works.

import type { Person } from "../../../core/person.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { requireCluster } from "../../../kubernetes/live/live.ts";
import { identifyGrantee } from "../model/grantee.ts";
import { checkRecordedPlace } from "../model/recorded/check-place.ts";
import { narrowestFirst, servesShellLine } from "../model/recorded/shell-line.ts";
import type { LocatedLine } from "./locate.ts";
import type { ServingRole } from "./narrowest.ts";

/** If a role fits the line but none could be granted, returns why. */
export async function listRecordedRoles(
  { clusters, grants }: Pick<Ports, "clusters" | "grants">,
  { cluster: name, namespace, line }: LocatedLine,
  person: Person,
): Promise<readonly ServingRole[] | Refusal> {
  const cluster = requireCluster(clusters, name);
  if (isRefusal(cluster)) return cluster;

  const fitting = grants.catalogue.roles.filter((role) => servesShellLine(role, line, namespace));
  const serving: ServingRole[] = [];
  let obstacle: Refusal | null = null;

  for (const role of narrowestFirst(fitting)) {
    const holder = await identifyGrantee(grants, person, { cluster: name, role, credential: "recorded", isSelf: true });
    if (isRefusal(holder)) return holder;

    const place = await checkRecordedPlace(grants, cluster, { role, namespace, names: holder.names });
    if (isRefusal(place)) obstacle ??= place;
    else serving.push({ role, rules: place.rules, credential: "recorded", namespace });
  }

  return serving.length === 0 && obstacle !== null ? obstacle : serving;
}

// Finds the shells of private incidents that a reader is not in. Having approved the grant is not enough.

import type { Shell } from "../../../core/records/shell.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { mayKnow } from "../../../dispatch/api/incidents.ts";
import type { Deps } from "../../../dispatch/deps.ts";

type Reader = Pick<CommandContext, "person" | "channelId" | "isShared">;

/** Maps the grant of each such shell to its incident. */
export async function findHiddenGrants(
  deps: Deps,
  reader: Reader,
  shells: readonly Shell[],
): Promise<ReadonlyMap<string, string>> {
  const { incidents } = deps.store;
  const incidentOf = await incidents.privateIncidentsFor([...new Set(shells.map(({ grant }) => grant))]);

  const known = new Set<string>();
  for (const id of new Set(incidentOf.values())) {
    const incident = await incidents.get(id);
    if (incident !== null && (await mayKnow(deps, incident, reader))) known.add(id);
  }

  return new Map([...incidentOf].filter(([, id]) => !known.has(id)));
}

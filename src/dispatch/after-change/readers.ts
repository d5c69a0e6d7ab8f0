// Decides who may read the figures of a verdict: those who may read the workloads' status and the metrics.

import type { Person } from "../../core/person.ts";
import type { Request } from "../../core/records/request.ts";
import type { Deps } from "../deps.ts";
import { statusRights } from "../lookups/health.ts";
import { cardReaders, createAudience } from "../lookups/readers.ts";
import { suspectName } from "../render/suspects.ts";
import { mayReadErrors } from "./metrics.ts";
import { maySee } from "./suspects.ts";

/** A person who can't be checked may not read them. */
async function mayReadFigures(
  deps: Deps,
  { afterChange }: Request,
  { servers, readers }: { readonly servers: readonly string[]; readonly readers: readonly Person[] },
): Promise<boolean> {
  const gauges = servers.map((key) => deps.systems.gauges().find((gauge) => gauge.key === key));
  if (!gauges.every((server) => server && readers.every((reader) => mayReadErrors(deps, server, reader)))) return false;
  const audience = createAudience(deps, readers);
  const answers = (afterChange?.workloads ?? []).map(({ object }) => audience(statusRights(object)).catch(() => false));
  return (await Promise.all(answers)).every(Boolean);
}

export async function mayShowOnCard(deps: Deps, request: Request, servers: readonly string[]): Promise<boolean> {
  // People outside a private incident have copies of its cards.
  const readers = request.directTo === undefined ? await cardReaders(deps, request) : null;
  return readers !== null && mayReadFigures(deps, request, { servers, readers });
}

/** The verdict in the words that this person may read. null while there is none. */
export async function verdictTextFor(deps: Deps, request: Request, reader: Person): Promise<string | null> {
  const verdict = request.afterChange?.verdict;
  if (verdict === undefined) return null;
  const mayRead = await mayReadFigures(deps, request, { servers: verdict.servers, readers: [reader] });
  const names = (verdict.suspects ?? []).map(async (suspect) => {
    if (suspect.key === request.id) return "this change";
    return (await maySee(deps, suspect, [reader])) ? suspectName(suspect) : "a change that is not shown here";
  });
  const list = names.length === 0 ? "" : ` Possible causes, oldest first: ${(await Promise.all(names)).join("; ")}.`;
  return (mayRead ? verdict.says : verdict.brief) + list;
}

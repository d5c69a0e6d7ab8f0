// Chooses which configured server, such as a log or trace system, a command should ask.
import type { SystemInstance } from "../../../core/ports/systems.ts";
import { type Refusal, refuse, withFixes, withWrongValue } from "../../../core/refusal.ts";

export interface ServerQuery {
  readonly cluster: string | null;
  readonly named?: string | undefined;
}

/** Describes the type of system in refusals. */
interface SystemType {
  readonly title: string;
  /** The configuration sections that define such a system. */
  readonly known: string;
}

/** Returns the named server, else the cluster's, else the only one. */
export function chooseServer<Server extends SystemInstance & { readonly system: string }>(
  servers: readonly Server[],
  { cluster, named }: ServerQuery,
  { title, known }: SystemType,
): Server | Refusal {
  if (servers.length === 0)
    return {
      ...refuse(
        "no-such-system",
        `No ${title} is configured.`,
        `The admin of the bot adds it to the configuration: ${known}, with its url.`,
      ),
      byOthers: true,
    };
  const isNamed = (server: Server): boolean => [server.name, server.system, server.key].includes(named ?? server.name);
  const clusterServers = servers.filter(
    ({ clusters }) => cluster !== null && clusters.some((name) => name === cluster),
  );
  const fallbackServers = servers.filter(({ clusters }) => cluster === null || clusters.length === 0);
  const matching = (
    named !== undefined ? servers : clusterServers.length > 0 ? clusterServers : fallbackServers
  ).filter(isNamed);
  const [first] = matching;
  if (matching.length === 1 && first !== undefined) return first;
  const choices = `Add ${(matching.length > 0 ? matching : servers).map(({ key }) => `--system ${key}`).join(" or ")}.`;
  const fixes = (matching.length > 0 ? matching : servers).map(({ key }) => ({ system: key }));
  if (first !== undefined)
    return withFixes(fixes, refuse("ambiguous-target", `${matching.length} ${title}s could be meant.`, choices));
  const message =
    named === undefined ? `No ${title} is configured for ${cluster}.` : `No ${title} is called “${named}”.`;
  return withFixes(fixes, withWrongValue(named, refuse("no-such-system", message, choices)));
}

// Chooses the server of an outside system for a command: the named one, the cluster's, or the only one.

import { type ClusterView, narrowToCluster } from "../../core/config/cluster-scope.ts";
import { isPluginSystem } from "../../core/config/plugins.ts";
import type { SystemInstance, Systems } from "../../core/ports/systems.ts";
import { type Refusal, refuse, withFixes, withWrongValue } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import type { SystemPlace } from "../../core/verbs/context.ts";
import { flag, type Param, type Target, targetCluster } from "../../core/verbs/params.ts";

export interface ServerChoice {
  /** Typed, or filled in from the channel by dispatch. */
  readonly cluster?: string | undefined;
  readonly instance?: string | undefined;
  /** The command's target, which implies a cluster. */
  readonly target?: Target | undefined;
}

/** The `--cluster` and `--instance` flags that every verb of a system takes. */
export function instanceParams(title: string): Readonly<Record<"cluster" | "instance", Param<string | undefined>>> {
  return {
    cluster: flag({ usage: "CLUSTER", summary: `ask the ${title} of this cluster` }),
    instance: flag({ usage: "NAME", summary: `ask the ${title} of this name, where there are several` }),
  };
}

const impliedCluster = ({ cluster, target }: ServerChoice): string | undefined =>
  (target === undefined ? null : targetCluster(target)) ?? cluster;

export interface NamedSystem<Port> {
  readonly name: string;
  readonly title: string;
  readonly inView?: (port: Port, view: ClusterView) => Port;
}

/** The server's port, narrowed to the cluster of the command. */
export function portFor<Port>({ inView }: NamedSystem<Port>, server: SystemInstance, choice: ServerChoice): Port {
  // The port is the value that this system's own `open` returned.
  const port = server.port as Port;
  return inView?.(port, narrowToCluster(server.clusterScope, impliedCluster(choice) ?? null)) ?? port;
}

export function chooseInstance(
  { name: system, title }: { readonly name: string; readonly title: string },
  systems: Systems,
  choice: ServerChoice,
): SystemInstance | Refusal {
  const { instance } = choice;
  const cluster = impliedCluster(choice);
  const all = systems.instances(system);
  if (all.length === 0)
    return {
      ...refuse(
        "no-such-system",
        `No ${title} is configured.`,
        `The admin of the bot adds it to the configuration, as “${system}” with its url.`,
      ),
      byOthers: true,
    };
  const known = isPluginSystem(system) ? all[0]?.clusterScope?.known : undefined;
  // A misspelt cluster would choose the server that names none.
  if (cluster !== undefined && known?.includes(cluster) === false)
    return withWrongValue(
      cluster,
      refuse("no-such-cluster", `There is no cluster “${cluster}”.`, `Clusters are ${known.join(", ")}.`),
    );
  const names = all.map(({ name }) => name);
  if (instance !== undefined)
    return all.find(({ name }) => name === instance) ?? unknownInstance(title, instance, names);
  const coversCluster = (server: SystemInstance): boolean => cluster !== undefined && server.clusters.includes(cluster);
  const clusterServers = all.filter(coversCluster);
  const candidates = clusterServers.length > 0 ? clusterServers : all.filter(({ clusters }) => clusters.length === 0);
  const [first] = candidates;
  if (first === undefined) {
    const clusters = [...new Set(all.flatMap((server) => server.clusters))];
    return withFixes(
      clusters.map((name) => ({ cluster: name })),
      refuse(
        "no-such-system",
        `No ${title} is configured for ${cluster ?? "this place"}.`,
        `Add --cluster ${clusters.join(" or ")}.`,
      ),
    );
  }
  if (candidates.length === 1) return first;
  const choices = candidates.map(({ name }) => `--instance ${name}`).join(" or ");
  return withFixes(
    candidates.map(({ name }) => ({ instance: name })),
    refuse("ambiguous-target", `${candidates.length} servers of ${title} could be meant.`, `Add ${choices}.`),
  );
}

/** The scopes that the policy is asked about: the system in each of its clusters, or in an unknown one. */
export function placesOfInstance(system: string, { name, clusters }: SystemInstance): readonly SystemPlace[] {
  const scopes = clusters.length === 0 ? [null] : clusters;
  // For a built-in system, an existing rule that allows one `args.instance` would then allow more.
  const chosen = isPluginSystem(system) ? { instance: name } : {};
  return scopes.map((cluster) => ({ kind: "system", system, cluster, ...chosen }));
}

function unknownInstance(title: string, typedName: string, names: readonly string[]): Refusal {
  const near = nearest(typedName, names);
  const hint = `Add --instance ${(near.length > 0 ? near : names).join(" or ")}.`;
  return withFixes(
    (near.length > 0 ? near : names).map((instance) => ({ instance })),
    withWrongValue(typedName, refuse("no-such-system", `There is no ${title} “${typedName}”.`, hint)),
  );
}

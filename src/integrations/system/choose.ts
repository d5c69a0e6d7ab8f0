// Chooses the server of an outside system for a command: the named one, the cluster's, or the only one.

import { type ClusterView, narrowToCluster } from "../../core/config/cluster-scope.ts";
import type { SystemInstance, Systems } from "../../core/ports/systems.ts";
import { type Refusal, refuse, withFixes } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import type { SystemPlace } from "../../core/verbs/context.ts";
import { flag, type Param, type Target, targetCluster } from "../../core/verbs/params.ts";

export interface Chosen {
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

const clusterMeant = ({ cluster, target }: Chosen): string | undefined =>
  (target === undefined ? null : targetCluster(target)) ?? cluster;

export interface NamedSystem<Port> {
  readonly name: string;
  readonly title: string;
  readonly inView?: (port: Port, view: ClusterView) => Port;
}

/** The server's port, narrowed to the cluster of the command. */
export function portFor<Port>({ inView }: NamedSystem<Port>, on: SystemInstance, chosen: Chosen): Port {
  // The port is the value that this system's own `open` returned.
  const port = on.port as Port;
  return inView?.(port, narrowToCluster(on.clusterScope, clusterMeant(chosen) ?? null)) ?? port;
}

export function chooseInstance(
  { name: system, title }: { readonly name: string; readonly title: string },
  systems: Systems,
  chosen: Chosen,
): SystemInstance | Refusal {
  const { instance } = chosen;
  const cluster = clusterMeant(chosen);
  const all = systems.instances(system);
  if (all.length === 0)
    return refuse(
      "no-such-system",
      `No ${title} is configured.`,
      `The admin of the bot adds it to the configuration, as “${system}” with its url.`,
    );
  const names = all.map(({ name }) => name);
  if (instance !== undefined)
    return all.find(({ name }) => name === instance) ?? unknownInstance(title, instance, names);
  const coversCluster = (server: SystemInstance): boolean => cluster !== undefined && server.clusters.includes(cluster);
  const ofCluster = all.filter(coversCluster);
  const fitting = ofCluster.length > 0 ? ofCluster : all.filter(({ clusters }) => clusters.length === 0);
  const [first] = fitting;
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
  if (fitting.length === 1) return first;
  const choices = fitting.map(({ name }) => `--instance ${name}`).join(" or ");
  return withFixes(
    fitting.map(({ name }) => ({ instance: name })),
    refuse("ambiguous-target", `${fitting.length} servers of ${title} could be meant.`, `Add ${choices}.`),
  );
}

/** The scopes that the policy is asked about: the system in each of its clusters, or in an unknown one. */
export function placesOfInstance(system: string, { clusters }: SystemInstance): readonly SystemPlace[] {
  const scopes = clusters.length === 0 ? [null] : clusters;
  return scopes.map((cluster) => ({ kind: "system", system, cluster }));
}

function unknownInstance(title: string, named: string, names: readonly string[]): Refusal {
  const near = nearest(named, names);
  const hint = `Add --instance ${(near.length > 0 ? near : names).join(" or ")}.`;
  return withFixes(
    (near.length > 0 ? near : names).map((instance) => ({ instance })),
    refuse("no-such-system", `There is no ${title} “${named}”.`, hint),
  );
}

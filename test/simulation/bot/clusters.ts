// Opens the product's Kubernetes client on a transport, and fills its caches and recent changes by its own watches.

import { collectionPath } from "../../../src/core/kube/kube.ts";
import type { Caller, Cluster, Clusters } from "../../../src/core/ports/clusters.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { dayMs } from "../../../src/core/time/duration.ts";
import type { Deps } from "../../../src/dispatch/deps.ts";
import { Api, defaultTiming, type Http } from "../../../src/integrations/kubernetes/api.ts";
import { BackOff } from "../../../src/integrations/kubernetes/back-off.ts";
import { openCluster } from "../../../src/integrations/kubernetes/cluster.ts";
import {
  persistChanges,
  type RecentChangesStore,
  watchSettings,
} from "../../../src/integrations/kubernetes/recent/persist.ts";
import { reflect, type Sink, teeSinks } from "../../../src/integrations/kubernetes/reflector.ts";

interface Options extends Pick<Deps, "clock" | "random" | "log" | "config"> {
  readonly http: Http;
  readonly kept: RecentChangesStore;
  readonly signal: AbortSignal;
}

/** It follows `openClusters`, which can only connect by HTTP. */
export async function openClustersOn({ http, kept, signal, config, ...basics }: Options): Promise<Clusters> {
  const [info] = config.clusters.map(({ name, environment, isDefault }) => ({ name, environment, isDefault }));
  if (info === undefined) throw new Error("no cluster is configured");
  const api = new Api(info.name, http, { ...defaultTiming, silentMs: 2 * dayMs });
  const endpoint = { server: "https://cluster.invalid", certificateAuthority: null };
  const opened = openCluster({ ...basics, info, api, endpoint, secretTagKey: Buffer.alloc(32), impersonation: null });
  const { cache, recent, events, discovery } = opened;
  const parts = { ...basics, api, cache, recent, events };
  const backOff = (): BackOff => new BackOff(api.timing, basics.random);
  const watch = (resource: string, path: string, sink: Sink): void =>
    void reflect({ ...parts, backOff: backOff(), path, sink: teeSinks(sink, events.sinkOf(resource)) }, signal);
  recent.restore(await kept.read(info.name));
  const kind = await discovery.kindOf("deployment");
  if (isRefusal(kind)) throw new Error(kind.message);
  watch("deployments.apps", collectionPath(kind, null), teeSinks(cache.workloadSink(kind), recent.workloadSink(kind)));
  watch("pods", "/api/v1/pods", cache.podSink());
  watch("nodes", "/api/v1/nodes", teeSinks(cache.nodeSink(), recent.nodeSink()));
  for (const setting of ["ConfigMap", "Secret"] as const)
    void watchSettings(parts, setting, { backOff: backOff(), signal });
  void persistChanges(parts, kept, signal);
  const viewOf = (caller: Caller): Clusters => {
    let cluster: Cluster | undefined;
    const get = (name: string): Cluster | null => {
      cluster ??= opened.as(caller);
      return name === info.name ? cluster : null;
    };
    return { all: () => [info], get, as: viewOf };
  };
  return viewOf({ kind: "bot" });
}

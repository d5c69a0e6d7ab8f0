// Reads the use of volumes from the kubelet's metrics, and that of quotas from kube-state-metrics.
import { checkOneCluster } from "../../core/config/cluster-scope.ts";
import type { TrendQuery, Trends } from "../../core/ports/trends.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Prometheus } from "./port.ts";
import { requireComplete } from "./require-complete.ts";
import type { Series } from "./series.ts";
import { quote } from "./text.ts";

const inScope = ({ namespace }: TrendQuery): string =>
  namespace === null ? 'namespace!=""' : `namespace=${quote(namespace)}`;

/** A volume has a series for each node that mounts it. */
const ofVolumes = (metric: string, query: TrendQuery): string =>
  `max by (namespace, persistentvolumeclaim) (kubelet_volume_stats_${metric}{${inScope(query)}})`;

const volumeKey = ({ labels }: Series): string => `${labels.namespace}/${labels.persistentvolumeclaim}`;
const finiteSamples = ({ samples }: Series) => samples.filter(([, value]) => Number.isFinite(value));

export const trends = (port: Prometheus): Trends => ({
  async volumes(query) {
    const found =
      checkOneCluster(port.title, port.view) ??
      (await requireComplete(port, [
        port.over(ofVolumes("used_bytes", query), query),
        port.at(ofVolumes("available_bytes", query), query.untilMs),
      ]));
    if (isRefusal(found)) return found;
    const [used = [], free = []] = found;
    const availableByVolume = new Map(free.map((series) => [volumeKey(series), finiteSamples(series)[0]?.[1]]));
    return used.flatMap((series) => {
      const { namespace = "", persistentvolumeclaim: name = "" } = series.labels;
      const available = availableByVolume.get(volumeKey(series));
      return available === undefined ? [] : { namespace, name, samples: finiteSamples(series), available };
    });
  },
  async quotas(query) {
    const used = `max by (namespace, resourcequota, resource) (kube_resourcequota{${inScope(query)},type="used"})`;
    const found = checkOneCluster(port.title, port.view) ?? (await requireComplete(port, [port.over(used, query)]));
    if (isRefusal(found)) return found;
    return found.flat().map((series) => {
      const { namespace = "", resourcequota: name = "", resource = "" } = series.labels;
      return { namespace, name, resource, samples: finiteSamples(series) };
    });
  },
});

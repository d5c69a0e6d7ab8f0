// Reads the requests of the other workloads in a workload's namespace, or outside it, before and after a change.
import { checkOneCluster } from "../../core/config/cluster-scope.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import type { BeforeAndAfter, NeighbourRequests, Requests, TimeRange } from "../../core/ports/gauge.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { type Place, selector, toPlace } from "./place.ts";
import type { Prometheus } from "./port.ts";
import { type Family, familiesWithCounter, requestSelectors, withWorkload } from "./requests.ts";
import { requireComplete } from "./require-complete.ts";
import type { Series } from "./series.ts";
import { quote } from "./text.ts";
import { noRequests, statusLabels, toTrafficPoints } from "./traffic-points.ts";

export async function readNeighbours(
  port: Prometheus,
  object: ObjectRef,
  { before, after, isInverted }: BeforeAndAfter<TimeRange> & { readonly isInverted: boolean },
): Promise<readonly NeighbourRequests[] | Refusal> {
  const workloadPlace = toPlace({ kind: "object", object });
  if (workloadPlace === null) return [];
  const place: Place = { namespace: workloadPlace.namespace, workload: null, pods: null, isInverted };
  const metrics = checkOneCluster(port.title, port.view) ?? (await port.names(requestSelectors(place), after));
  if (isRefusal(metrics)) return metrics;
  const read = async (family: Family): Promise<readonly NeighbourRequests[] | Refusal> => {
    const { counter, where = selector, by } = family;
    const namespaceLabel = by === undefined ? "namespace" : `${by}_namespace`;
    const others = isInverted
      ? where(place)
      : where(place, by === undefined ? `pod!~${quote(workloadPlace.pods ?? "")}` : `${by}!=${quote(object.name)}`);
    const durationSeconds = ({ fromMs, untilMs }: TimeRange): number => Math.ceil((untilMs - fromMs) / 1_000);
    const rate = (range: TimeRange): string =>
      withWorkload(`rate(${counter}${others}[${durationSeconds(range)}s])`, by);
    const sum = `sum by (${namespaceLabel}, ${by ?? "workload"}, ${statusLabels(family)})`;
    const pending = [before, after].map((range) => port.at(`${sum} (${rate(range)})`, range.untilMs));
    const found = await requireComplete(port, pending);
    if (isRefusal(found)) return found;
    const [earlier, later] = found.map((all) =>
      Map.groupBy(all, ({ labels }) => `${labels[namespaceLabel]}/${labels[by ?? "workload"]}`),
    );
    const countRequests = (series: readonly Series[] | undefined, range: TimeRange): Requests =>
      toTrafficPoints(series ?? [], family, 1_000 * durationSeconds(range))[0] ?? noRequests;
    return [...(later ?? [])].map(([key, series]) => ({
      namespace: series[0]?.labels[namespaceLabel] ?? "",
      name: series[0]?.labels[by ?? "workload"] ?? "",
      before: countRequests(earlier?.get(key), before),
      after: countRequests(series, after),
    }));
  };
  const all = await Promise.all(familiesWithCounter(metrics).map(read));
  return all.find(isRefusal) ?? all.flatMap((result) => (isRefusal(result) ? [] : result));
}

// Wraps the surface, the jobs and the clusters in tracing spans, so that they need not know about tracing.
import type { RequestId } from "../../core/ids.ts";
import type { Cluster, Clusters } from "../../core/ports/clusters.ts";
import type { Spans } from "../../core/ports/spans.ts";
import type { Surface } from "../../core/ports/surface.ts";

export function tracedSurface(surface: Surface, spans: Spans): Surface {
  const rootSpan = (name: "command" | "button") => ({ name, request: null }) as const;
  return {
    ...surface,
    command: (input) => spans.within(rootSpan("command"), () => surface.command(input)),
    vote: (input) =>
      spans.within({ name: "vote", request: input.request, about: { "countersign.choice": input.choice } }, () =>
        surface.vote(input),
      ),
    press: (...args) => spans.within(rootSpan("button"), () => surface.press(...args)),
  };
}

type Handler<J, R> = (job: J, signal: AbortSignal) => Promise<R>;

export function tracedJob<J extends { readonly request: RequestId }, R>(
  name: "execution" | "recovery",
  handler: Handler<J, R>,
  spans: Spans,
): Handler<J, R> {
  return (job, signal) => spans.within({ name, request: job.request }, () => handler(job, signal));
}

/** Traces dry runs and writes. Reads are covered by the enclosing spans. */
export function tracedClusters(clusters: Clusters, spans: Spans): Clusters {
  const cache = new WeakMap<Cluster, Cluster>();
  return {
    all: () => clusters.all(),
    get(name) {
      const cluster = clusters.get(name);
      if (cluster === null) return null;
      const traced = cache.get(cluster) ?? tracedCluster(cluster, spans);
      cache.set(cluster, traced);
      return traced;
    },
    as: (caller) => tracedClusters(clusters.as(caller), spans),
  };
}

function tracedCluster(cluster: Cluster, spans: Spans): Cluster {
  const attributes = (call: { readonly method: string }) => ({
    "countersign.cluster": cluster.info.name,
    "http.request.method": call.method,
  });
  return {
    ...cluster,
    preview: (call, read) =>
      spans.within({ name: "preview", request: null, about: attributes(call) }, () => cluster.preview(call, read)),
    write: (call, options) =>
      spans.within({ name: "write", request: null, about: attributes(call) }, () => cluster.write(call, options)),
    exec: (call) =>
      spans.within({ name: "write", request: null, about: attributes({ method: "GET" }) }, () => cluster.exec(call)),
  };
}

// Gives the samples that Prometheus would scrape in a story, and a Prometheus that answers from them.

import { compilePromql, type Labels } from "../../../../demo/fakes/prometheus/sample/promql.ts";
import { emptyView } from "../../../../src/core/config/cluster-scope.ts";
import type { Prometheus } from "../../../../src/integrations/prometheus/port.ts";
import { hashes, isReady, isRunning, type Pod } from "./kubelet.ts";
import type { Rollout } from "./rollout.ts";
import type { Answers, Metrics } from "./story.ts";

export interface Scraped {
  readonly labels: Labels;
  /** A second, and the counter then. */
  readonly samples: (readonly [number, number])[];
}

const bounds = [0.1, 0.5, 1, 5, Number.POSITIVE_INFINITY];

export function scrape(metrics: Metrics, { pods, end }: Rollout, namespace: string): readonly Scraped[] {
  const { scrapeEvery = 15, isPooled, takes } = metrics;
  const targets = new Map<string, Map<string, Scraped & { count: number }>>();
  const count = (pod: string, more: Labels, added: number): void => {
    const ofPod = targets.get(pod) ?? new Map();
    const key = Object.values(more).join();
    // A counter appears with its first request.
    if (added === 0 && !ofPod.has(key)) return;
    const series = ofPod.get(key) ?? {
      labels: { namespace: pod.startsWith("mail") ? `${namespace}-other` : namespace, pod, ...more },
      samples: [],
      count: 0,
    };
    series.count += added;
    targets.set(pod, ofPod.set(key, series));
  };
  const answer = (pod: string, answers: Answers, part: number, seconds?: number): void => {
    for (const [code, rate] of Object.entries(answers)) {
      count(pod, { __name__: "http_requests_total", code }, rate * part);
      for (const le of seconds === undefined ? [] : bounds) {
        const bucket = { __name__: "http_request_duration_seconds_bucket", le: le > 5 ? "+Inf" : String(le) };
        count(pod, bucket, (seconds ?? 0) <= le ? rate * part : 1e-9);
      }
    }
  };
  const [pooled, cart] = [`web-${hashes.old}-zzzzz`, `cart-${hashes.old}-zzzzz`];
  const web = pods.filter(({ workload }) => workload === "web");
  const nameOf = (pod: Pod): string => (isPooled ? pooled : pod.name);
  for (let at = -700; at <= end.at + 620; at += 1) {
    const serving = web.filter((pod) => isReady(pod, at));
    for (const pod of serving)
      answer(nameOf(pod), metrics.web(at, pod.revision), 1 / serving.length, takes?.(pod.revision));
    if (metrics.cart !== undefined) answer(cart, metrics.cart(at), 1);
    if (metrics.mail !== undefined) answer(`mail-${hashes.old}-zzzzz`, metrics.mail(at), 1);
    for (const [index, [name, ofPod]] of [...targets].entries()) {
      const pod = web.find((one) => one.name === name);
      if ((at + 7 * index + 4) % scrapeEvery !== 0 || (pod !== undefined && !isRunning(pod, at))) continue;
      for (const series of ofPod.values()) series.samples.push([at, Math.floor(series.count)]);
    }
  }
  return [...targets.values()].flatMap((ofPod) => [...ofPod.values()]);
}

/** Its rates are those between the first and the last sample of a range. */
export function prometheusOf(all: readonly Scraped[], changedAt: number): Prometheus {
  const known = new Map<string, ReturnType<typeof evaluate>>();
  function evaluate(query: string, ms: number) {
    const [second, range] = [(ms - changedAt) / 1_000, Number(/\[(\d+)s\]/.exec(query)?.[1])];
    const isOfFirst = query.includes("== 1");
    const isCount = query.includes("count_over_time");
    const held = all.flatMap(({ labels, samples }) => {
      const inRange = samples.filter(([at]) => at > second - range && at <= second);
      const [[from = 0, first = 0] = [], [until = 0, last = 0] = []] = [inRange[0], inRange.at(-1)];
      if (isOfFirst) return inRange.length === 1 && second - until <= 300 ? [{ labels, valueAt: () => last }] : [];
      const value = isCount ? inRange.length : (last - first) / (until - from);
      return inRange.length < (isCount ? 1 : 2) ? [] : [{ labels, valueAt: () => value }];
    });
    const found = compilePromql(
      query.replace(/ \* \(count_over_time.*== 1\)/, "").replace("count_over_time", "rate"),
      held,
    )(second);
    return typeof found === "number" ? [] : found;
  }
  const over: Prometheus["over"] = async (query, { fromMs, untilMs, stepMs }) => {
    const series = new Map<string, { labels: Labels; samples: (readonly [number, number])[] }>();
    for (let ms = fromMs; ms <= untilMs; ms += stepMs) {
      const points = known.get(`${ms} ${query}`) ?? evaluate(query, ms);
      known.set(`${ms} ${query}`, points);
      for (const { labels, value } of points) {
        const one = series.get(JSON.stringify(labels)) ?? { labels, samples: [] };
        one.samples.push([ms, value]);
        series.set(JSON.stringify(labels), one);
      }
    }
    return { series: [...series.values()], warnings: [] };
  };
  const names = [...new Set(all.flatMap(({ labels }) => labels.__name__ ?? []))];
  const port = { title: "Prometheus", view: emptyView, over, names: async () => names } satisfies Partial<Prometheus>;
  return {
    ...port,
    at: (query: string, ms: number) => over(query, { fromMs: ms, untilMs: ms, stepMs: 1 }),
  } as unknown as Prometheus;
}

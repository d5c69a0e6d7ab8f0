// `logs`: shows the log of a container, or the merged logs of the pods of a workload or a selector.

import type { Clusters } from "../../core/ports/clusters.ts";
import type { Ports } from "../../core/ports/index.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { readPeriod } from "../../core/time/period.ts";
import { defineRead } from "../../core/verbs/action.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { formatOtherRestarts } from "./logs/containers.ts";
import { listPods } from "./logs/list-pods.ts";
import { type MergedLog, readMerged } from "./logs/merge.ts";
import { mergedAnswer } from "./logs/merged-answer.ts";
import { defaultTail, isObject, logParams, settleTail } from "./logs/params.ts";
import { compileGrep, type LogRead, readSource, searchLog } from "./logs/read-source.ts";
import { type SingleLog, singleAnswer } from "./logs/single-answer.ts";
import { chooseSources } from "./logs/sources.ts";
import { readStoredLog } from "./logs/stored-log.ts";

type Facts = SingleLog | MergedLog;

export const logs = defineRead({
  name: "logs",
  usableBy: ["agents", "runbooks", "schedules"],
  shows: [],
  summary: "Show the logs of a pod or workload",
  examples: ["logs checkout", "logs checkout --since 15m --grep timeout", "logs pod/cart-0 -n shop --previous -c app"],
  params: logParams,
  needs: ["clusters", "systems", "policy"],
  settle: settleTail,
  observe: async (ports, args, context): Promise<Facts | Refusal> => {
    if (args.allContainers && args.container !== undefined)
      return refuse("bad-argument", "logs takes --container or --all-containers, not both.", "Leave one of them out.");
    const period = readPeriod(args, { now: context.requestedAt, zone: context.person.zone });
    if (isRefusal(period)) return period;
    const matches = args.grep === undefined ? null : compileGrep(args.grep);
    if (isRefusal(matches)) return matches;
    const read = { args, period, matches, isFiltered: context.isFiltered === true, isMerged: false };
    const live = await readLiveLogs(ports.clusters, read, context);
    const isGone = isRefusal(live) && (live.code === "no-such-target" || live.code === "no-logs");
    const isTooYoung = !isRefusal(live) && period.untilMs < period.now && (live.startedAt ?? 0) >= period.untilMs;
    if (!(isGone || isTooYoung)) return live;
    const why = isRefusal(live) ? live.message : "The container started after this period.";
    return (await readKeptLog(ports, { ...read, why }, context)) ?? live;
  },
  answer: (facts, args, context) =>
    facts.kind === "single" ? singleAnswer(facts, args, context) : mergedAnswer(facts, args, context),
});

async function readLiveLogs(clusters: Clusters, read: LogRead, context: CommandContext): Promise<Facts | Refusal> {
  const listed = await listPods(clusters, read.args);
  if (isRefusal(listed)) return listed;
  const chosen = await chooseSources(listed, read.args, context);
  if (isRefusal(chosen)) return chosen;
  if (chosen.sources.length > 1)
    return readMerged(listed.cluster, chosen, { ...read, isMerged: true, lineFilter: context.lineFilter });
  const [source] = chosen.sources;
  const restarts = formatOtherRestarts(source.pod, source.container);
  const log = await readSource(listed.cluster, source, read);
  if (isRefusal(log)) return log.code === "no-logs" ? { ...log, message: `${log.message} ${restarts}`.trim() } : log;
  const notes = [restarts, ...chosen.unread.map((what) => `Not read: ${what}.`)].filter(Boolean);
  return { ...log, kind: "single", pod: source.name, period: read.period, notes };
}

const searchedKeptLines = 1_000;

/** A log system knows neither a pod's labels nor its runs. */
async function readKeptLog(
  ports: Pick<Ports, "clusters" | "systems" | "policy">,
  { args, period, matches, isFiltered, why }: LogRead & { readonly why: string },
  { person }: CommandContext,
): Promise<SingleLog | null> {
  if (!isObject(args.target) || args.target.kind.kind === "Service" || args.selector !== undefined || args.previous)
    return null;
  const max = matches !== null || isFiltered ? searchedKeptLines : (args.tail ?? defaultTail);
  const found = await readStoredLog(ports, { object: args.target, period, max, person });
  if (found === null) return null;
  const { pod, others, text, more, server, warnings } = found;
  const unused = (["container", "prefix", "timestamps"] as const).filter((name) => args[name]);
  const notes = [
    ...(others === 0 ? [] : [`Shown: the pod that wrote last, of ${others + 1}. To see another one, name it.`]),
    ...unused.map((name) => `--${name} does not apply to kept lines.`),
  ];
  const log = { ...(await searchLog({ text }, matches)), log: { container: "", more }, hasFailed: false };
  return { ...log, kind: "single", pod, period, notes, kept: { why, server, warnings } };
}

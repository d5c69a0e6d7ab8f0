// Reads the end of a container's log, redacted and limited in lines and bytes, or passes all of it on.

import { yieldToEventLoop } from "../../core/async/event-loop.ts";
import { at, isJsonObject, type Json, textAt } from "../../core/json/json.ts";
import { holdsCommandOutput } from "../../core/kube/command-pods.ts";
import { containerStatuses, listContainers } from "../../core/kube/containers.ts";
import { withoutRows } from "../../core/messages/without-rows.ts";
import type { LogQuery, LogText } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse, withCause, withWrongValue } from "../../core/refusal.ts";
import type { Redact } from "../../core/secrets/redact-output.ts";
import { cleanLog, type StampedLog, splitStamps } from "../../core/text/stamped-log.ts";
import { withoutColours } from "../../core/text/without-colours.ts";
import { podRedactor } from "../../kubernetes/pod-output.ts";
import type { Api } from "./api.ts";
import { LastLines } from "./last-lines.ts";
import { unlessRemoved } from "./log-removed.ts";
import { linesUntil } from "./log-until.ts";
import { toRefusal, unreachable } from "./refusals.ts";
import { parseClusterAnswer, readStreamText, type Stream } from "./request.ts";

const defaultContainer = "kubectl.kubernetes.io/default-container";

/**
 * Reads the named container, or else the pod's default or first one, as kubectl logs does. Refuses with `no-logs` if there
 * is no log yet, none any more or no earlier run, and with `no-such-target` if there is no such pod or container.
 */
export async function logs(api: Api, query: LogQuery): Promise<LogText | Refusal> {
  const podPath = `/api/v1/namespaces/${encodeURIComponent(query.namespace)}/pods/${encodeURIComponent(query.pod)}`;
  const podObject = query.podObject ?? (await api.get(podPath));
  if (isRefusal(podObject)) return podObject;
  const container = chooseContainer(podObject, query);
  if (isRefusal(container)) return container;
  const path = `${podPath}/log`;
  const named = { ...query, container, redact: podRedactor(podObject) };
  const log = await readRun(api, path, named);
  if (!query.previous || !isRefusal(log) || log.cause !== "log-removed") return log;
  // The kubelet keeps one ended run of a container. Until the next start, its status may call that the current one.
  const pod = await api.get(podPath);
  if (isRefusal(pod)) return pod;
  const status = containerStatuses(pod, "all").find((item) => textAt(item, "name") === container);
  const hasEnded = at(status, "state", "terminated") !== undefined;
  const again = await readRun(api, path, { ...named, previous: !hasEnded });
  return hasEnded && !isRefusal(again) ? { ...again, isLatestRun: true } : again;
}

const removedLog = ({ container, pod }: ContainerQuery): Refusal =>
  withCause(
    "log-removed",
    refuse(
      "no-logs",
      `The node no longer has this log of container ${container} of pod ${pod}.`,
      `To see how it ended: \`/ops describe pod/${pod}\``,
    ),
  );

async function readRun(api: Api, path: string, query: ContainerQuery): Promise<LogText | Refusal> {
  const { container } = query;
  if (query.whole !== undefined) return readWhole(api, path, query, query.whole);
  // With very long lines the read may not finish in time. Retry with fewer lines, down to the newest alone.
  for (let lines = query.tailLines; ; lines = Math.ceil(lines / 10)) {
    const read = await readTail(api, path, { ...query, tailLines: lines });
    if (isRefusal(read)) return read;
    const hasEnd = query.untilMs !== undefined;
    if (!read.isWhole && lines > 1 && !hasEnd) continue;
    await yieldToEventLoop();
    const { text, shortened } = read.lines;
    const log = query.timestamps ? splitStamps(text) : { text };
    return {
      container,
      ...(query.withRows === true ? log : toShown(log, query.redact)),
      more: read.more || lines < query.tailLines,
      ...(hasEnd && !read.isWhole ? { endsEarly: true as const } : {}),
      ...(shortened === 0 ? {} : { shortened }),
    };
  }
}

/** Redacts the log as a whole, since a secret may span lines. */
function toShown(log: StampedLog, redact: Redact): StampedLog {
  const plain = cleanLog(log, (text) => withoutColours(text).replaceAll(/(?<!\r)\r+\n/g, "\n"));
  return cleanLog(cleanLog(plain, withoutRows), redact);
}

type ContainerQuery = LogQuery & { readonly container: string; readonly redact: Redact };

interface Tail {
  readonly lines: LastLines;
  readonly more: boolean;
  /** False if reading stopped before the end, so that the newest lines are missing. */
  readonly isWhole: boolean;
}

/** The most that is read to find the newest lines. */
const maxReadBytes = 32_000_000;

/**
 * Does not send `limitBytes`, and keeps the end of the response instead: the kubelet starts with the oldest requested
 * line and would cut off the newest (kubernetes pkg/kubelet/kuberuntime/logs).
 */
async function readTail(api: Api, path: string, query: ContainerQuery): Promise<Tail | Refusal> {
  const { tailLines, limitBytes, untilMs } = query;
  const stream = await openLog(api, path, query);
  if (isRefusal(stream)) return stream;
  // One huge line must not push out all others. A validation result with rows is useful only if it is complete.
  const isResult = query.withRows === true;
  const maxLineBytes = isResult ? limitBytes : Math.ceil(limitBytes / 4);
  const lines = new LastLines({ maxBytes: limitBytes, maxLineBytes }, query.redact);
  const chunks = untilMs === undefined ? stream.chunks : linesUntil(stream.chunks, untilMs, query);
  const isWhole = await readInto(lines, { ...stream, chunks });
  if (untilMs !== undefined) stream.cancel();
  if (lines.count === 0 && !isWhole) return brokeOff(api);
  const more =
    lines.hasDropped || (untilMs === undefined && lines.count >= tailLines) || (isResult && lines.shortened > 0);
  return { lines, more, isWhole };
}

async function readWhole(
  api: Api,
  path: string,
  query: ContainerQuery,
  write: (chunk: Uint8Array) => void,
): Promise<LogText | Refusal> {
  const stream = await openLog(api, path, query);
  if (isRefusal(stream)) return stream;
  try {
    for await (const chunk of stream.chunks) write(chunk);
    return { container: query.container, text: "", more: false };
  } catch {
    return brokeOff(api);
  }
}

const brokeOff = (api: Api): Refusal =>
  unreachable(api.cluster, { kind: "no-answer", mayHaveLanded: false, message: "the log broke off" });

const wholeLogMs = 120_000;

async function openLog(api: Api, path: string, query: ContainerQuery): Promise<Stream | Refusal> {
  const { container, pod, previous, sinceSeconds, tailLines, untilMs, whole } = query;
  const deadlineMs = whole === undefined ? api.timing.callMs : wholeLogMs;
  const stream = await api.open({
    method: "GET",
    path,
    query: {
      container,
      ...(whole === undefined && untilMs === undefined ? { tailLines: String(tailLines) } : {}),
      ...(untilMs === undefined && !query.timestamps ? {} : { timestamps: "true" }),
      ...(previous ? { previous: "true" } : {}),
      ...(sinceSeconds === undefined ? {} : { sinceSeconds: String(sinceSeconds) }),
    },
    accept: "*/*",
    deadlineMs,
    signal: AbortSignal.timeout(deadlineMs),
  });
  if (isRefusal(stream)) return stream;
  if (stream.kind === "no-answer") return unreachable(api.cluster, stream);
  if (stream.status === 400) {
    if (/ is terminated\b/.test((await readStreamText(stream.chunks)) ?? "")) return removedLog(query);
    const missing = previous ? "no earlier run" : "no log yet";
    return refuse(
      "no-logs",
      `Container ${container} of pod ${pod} has ${missing}.`,
      `To see the pod's events: \`/ops events pod/${pod}\``,
    );
  }
  if (stream.status !== 200) {
    const text = (await readStreamText(stream.chunks)) ?? "";
    const { status, header } = stream;
    return toRefusal(api.cluster, { kind: "answer", status, header, text, body: parseClusterAnswer(text) }, path);
  }
  const chunks = await unlessRemoved(stream.chunks);
  return chunks === null ? removedLog(query) : { ...stream, chunks };
}

/** Returns false if the answer is too long or too slow, or breaks off. */
async function readInto(lines: LastLines, stream: Stream): Promise<boolean> {
  let readBytes = 0;
  try {
    for await (const chunk of stream.chunks) {
      lines.add(chunk);
      readBytes += chunk.length;
      if (readBytes < maxReadBytes) continue;
      stream.cancel();
      return false;
    }
    return true;
  } catch {
    return false;
  }
}

function chooseContainer(pod: Json, query: LogQuery): string | Refusal {
  if (!isJsonObject(pod)) {
    return refuse(
      "no-such-target",
      `No pod ${query.pod} in namespace ${query.namespace}.`,
      `To list the pods: \`/ops get pods -n ${query.namespace}\``,
    );
  }
  const names = listContainers(pod.spec, "all").map((container) => textAt(container, "name"));
  const annotated = textAt(pod, "metadata", "annotations", defaultContainer);
  const name = query.container ?? (names.includes(annotated) ? annotated : names[0]);
  if (name !== undefined && query.whole === undefined && holdsCommandOutput(pod, name))
    return refuse(
      "denied-by-policy",
      `The log of container ${name} in pod ${query.pod} is the output of a command, which only its requester gets.`,
      "The requester can show it once the command has ended: `/ops output REQUEST`",
    );
  if (name !== undefined && names.includes(name)) return name;
  const message = `Pod ${query.pod} has no container “${name ?? ""}”.`;
  return withWrongValue(
    name ?? undefined,
    refuse("no-such-target", message, `Its containers are ${names.join(", ")}.`),
  );
}

// Reads the end of a container's log, limited in lines and bytes.

import { isJsonObject, listAt, textAt } from "../../core/json/json.ts";
import { withoutRows } from "../../core/messages/without-rows.ts";
import type { LogQuery, LogText } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { Api } from "./api.ts";
import { refusalOf, unreachable } from "./refusals.ts";
import { parseClusterJson, readStreamText, type Stream } from "./request.ts";

const defaultContainer = "kubectl.kubernetes.io/default-container";

/**
 * The container is the one named, else the pod's annotated default, else its first (kubectl logs). Refuses with `no-logs` when
 * there is nothing to read yet or no earlier run, `no-such-target` when there is no such pod or container.
 */
export async function logs(api: Api, query: LogQuery): Promise<LogText | Refusal> {
  const podPath = `/api/v1/namespaces/${encodeURIComponent(query.namespace)}/pods/${encodeURIComponent(query.pod)}`;
  const container = await containerOf(api, podPath, query);
  if (isRefusal(container)) return container;
  const path = `${podPath}/log`;
  // With very long lines the read may not finish in time. Retry with fewer lines, down to the newest alone.
  for (let lines = query.tailLines; ; lines = Math.ceil(lines / 10)) {
    const read = await tailOf(api, path, { ...query, container, tailLines: lines });
    if (isRefusal(read)) return read;
    if (!read.isWhole && lines > 1) continue;
    const text = query.withRows === true ? read.text : withoutRows(read.text);
    return { container, text, more: read.more || lines < query.tailLines };
  }
}

interface Tail {
  readonly text: string;
  readonly more: boolean;
  /** False where the answer was given up before its end, so that the newest lines are missing. */
  readonly isWhole: boolean;
}

/** The most that is read to find the newest lines. */
const maxReadBytes = 32_000_000;

/**
 * Does not send `limitBytes`, and keeps the end of the response instead: the kubelet starts with the oldest requested
 * line and would cut off the newest (kubernetes pkg/kubelet/kuberuntime/logs).
 */
async function tailOf(
  api: Api,
  path: string,
  query: LogQuery & { readonly container: string },
): Promise<Tail | Refusal> {
  const { container, pod, previous, sinceSeconds, tailLines, limitBytes } = query;
  const stream = await api.open({
    method: "GET",
    path,
    query: {
      container,
      tailLines: String(tailLines),
      ...(previous ? { previous: "true" } : {}),
      ...(sinceSeconds === undefined ? {} : { sinceSeconds: String(sinceSeconds) }),
    },
    accept: "*/*",
    deadlineMs: api.timing.callMs,
    signal: AbortSignal.timeout(api.timing.callMs),
  });
  if (isRefusal(stream)) return stream;
  if (stream.kind === "no-answer") return unreachable(api.cluster, stream);
  if (stream.status === 400) {
    stream.cancel();
    const what = previous ? "no earlier run" : "no log yet";
    return refuse(
      "no-logs",
      `Container ${container} of pod ${pod} has ${what}.`,
      `To see the pod's events: \`/ops events pod/${pod}\``,
    );
  }
  if (stream.status !== 200) {
    const text = (await readStreamText(stream.chunks)) ?? "";
    const { status, header } = stream;
    return refusalOf(api.cluster, { kind: "answer", status, header, text, body: parseClusterJson(text) }, path);
  }
  const { bytes, seen, isWhole } = await lastOf(stream, limitBytes);
  if (seen === 0 && !isWhole)
    return unreachable(api.cluster, { kind: "no-answer", mayHaveLanded: false, says: "the log broke off" });
  const isCut = seen > limitBytes;
  // A cut text may start inside a line or a character.
  const text = bytes.subarray(isCut ? bytes.indexOf(0x0a) + 1 : 0).toString("utf8");
  const lines = text === "" ? 0 : text.replace(/\n$/, "").split("\n").length;
  return { text, more: isCut || lines >= tailLines, isWhole };
}

/** The last bytes of an answer, however long it is. */
async function lastOf(
  stream: Stream,
  maxBytes: number,
): Promise<{ readonly bytes: Buffer; readonly seen: number; readonly isWhole: boolean }> {
  const chunks: Uint8Array[] = [];
  let [seen, kept, isWhole] = [0, 0, true];
  try {
    for await (const chunk of stream.chunks) {
      chunks.push(chunk);
      seen += chunk.length;
      kept += chunk.length;
      for (let first = chunks[0]; first !== undefined && kept - first.length >= maxBytes; first = chunks[0]) {
        kept -= first.length;
        chunks.shift();
      }
      if (seen < maxReadBytes) continue;
      isWhole = false;
      stream.cancel();
      break;
    }
  } catch {
    // Too slow, or broken off.
    isWhole = false;
  }
  const all = Buffer.concat(chunks);
  return { bytes: all.subarray(Math.max(0, all.length - maxBytes)), seen, isWhole };
}

async function containerOf(api: Api, podPath: string, query: LogQuery): Promise<string | Refusal> {
  const pod = await api.get(podPath);
  if (isRefusal(pod)) return pod;
  if (!isJsonObject(pod)) {
    return refuse(
      "no-such-target",
      `No pod ${query.pod} in namespace ${query.namespace}.`,
      `To list the pods: \`/ops get pods -n ${query.namespace}\``,
    );
  }
  const lists = ["containers", "initContainers", "ephemeralContainers"];
  const names = lists.flatMap((list) => listAt(pod, "spec", list).map((one) => textAt(one, "name")));
  const annotated = textAt(pod, "metadata", "annotations", defaultContainer);
  const wanted = query.container ?? (names.includes(annotated) ? annotated : names[0]);
  if (wanted !== undefined && names.includes(wanted)) return wanted;
  const message = `Pod ${query.pod} has no container “${wanted ?? ""}”.`;
  return refuse("no-such-target", message, `Its containers are ${names.join(", ")}.`);
}

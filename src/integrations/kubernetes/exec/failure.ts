// Reads the error that came in place of a command's stream, and whether it shows that nothing ran.

import { textAt } from "../../../core/json/json.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import type { Answer } from "../answer.ts";
import { isRejection, statusSentence, toRefusal } from "../refusals.ts";

/** The 500s that arise before the call reaches the runtime's stream. `error sending request` and `EOF` arise later. */
const beforeStart = [
  // apimachinery pkg/util/proxy/upgradeaware.go, `dial`: from the API server to the kubelet, or from that to the runtime.
  /^error dialing backend: /,
  // kubernetes pkg/util/node/node.go: the node has no address to dial.
  /^no preferred addresses found/,
  // pkg/kubelet/server/server.go: the kubelet could not check the API server's right.
  /^Authorization error \(user=/,
  // pkg/kubelet/kubelet_pods.go, `GetExec`.
  /^container not found \(/,
];

/** `GetExec` asks the runtime only for the stream's address. A tunnel's gRPC error has other codes, or is a Status. */
const ofRuntime = /^rpc error: code = (?:NotFound|Unknown) desc = .*\bcontainer\b/;

/** The API server passes the kubelet's answer on as it is: a line of text, and no Status. A proxy's page is left out. */
const plainCause = ({ body, text }: Answer): string =>
  body !== undefined || text.trimStart().startsWith("<") ? "" : oneLine(text, 300);

export const formatCause = (answer: Answer, path: string): string => plainCause(answer) || statusSentence(answer, path);

/** Returns null if the command may have started. A gateway gives a 408 or a 5xx also after it has passed the call on. */
export function findNotStarted(cluster: string, answer: Answer, path: string): Refusal | null {
  const { status, body } = answer;
  const plain = plainCause(answer);
  const isRefused = (status >= 400 && status < 500 && status !== 408) || isRejection(answer);
  if (isRefused && plain === "") return toRefusal(cluster, answer, path);
  const cause = plain || textAt(body, "message").replace(/^Internal error occurred: /, "");
  const isEarly = status === 500 && (beforeStart.some((pattern) => pattern.test(cause)) || ofRuntime.test(plain));
  if (!isRefused && !isEarly) return null;
  return refuse(
    isRefused ? toRefusal(cluster, answer, path).code : "cluster-rejects",
    `Cluster ${cluster} could not start it: ${formatCause(answer, path)}.`,
    "Check the pod and its node, then request it again. If it lasts, tell the cluster's admin.",
  );
}

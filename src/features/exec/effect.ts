// Sends an approved command to its pod at most once, and waits for its exit code.

import type { V1Container, V1Pod } from "@kubernetes/client-node";
import type { RequestId } from "../../core/ids.ts";
import { listContainers } from "../../core/kube/containers.ts";
import { type Kube, type KubeValue, mapAt, textAt } from "../../core/kube/fields.ts";
import { fullName, type KubeObject, type ObjectRef } from "../../core/kube/kube.ts";
import type { Cluster, GoalOutcome } from "../../core/ports/clusters.ts";
import type { Effect, SendOutcome } from "../../core/ports/effects.ts";
import type { ExecStream } from "../../core/ports/pod-exec.ts";
import type { EffectChange } from "../../core/records/plan.ts";
import { findPodCommand, type PodCommand } from "../../core/records/pod-command.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { readSavedResult } from "../../dispatch/api/output.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { ExecutionContext } from "../../dispatch/handling.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { createOutputCollector } from "./collector.ts";
import { savedOutcome, unknownOutcome } from "./result.ts";
import { findRun, keepRun } from "./runs.ts";

interface Approved {
  readonly deps: Deps;
  readonly id: RequestId;
  readonly change: EffectChange;
  readonly execution: ExecutionContext | undefined;
}

export function podCommandEffect(approved: Approved): Effect {
  const { deps, id } = approved;
  return {
    retry: "never",
    // The cluster keeps no trace of a command. Only its stream or its saved result shows that it was started.
    readState: async () => ((findRun(deps, id) ?? (await readSavedResult(deps, id))) === null ? "undone" : "done"),
    send: async (deadlineMs, _now, checkAgain = async () => null) => {
      const sent = await send(approved, deadlineMs, checkAgain);
      if (!isRefusal(sent)) return sent;
      return { kind: "refused", refusal: { ...sent, message: `The command was not run. ${sent.message}` } };
    },
    follow: (signal) => follow(deps, id, signal),
  };
}

async function send(
  approved: Approved,
  deadlineMs: number,
  checkBeforeSend: () => Promise<Refusal | null>,
): Promise<SendOutcome | Refusal> {
  const { deps, id, change, execution } = approved;
  const command = findPodCommand([change]);
  const request = await deps.store.requests.get(id);
  if (!command?.pod || execution === undefined || request === null) throw new Error(`${id} has no command to send`);
  // Without a requester, these clusters are the bot's own.
  if (isRefusal(execution.requester)) return execution.requester;
  const { pod, container, script } = command;
  const cluster = requireCluster(execution.clusters, pod.cluster);
  if (isRefusal(cluster)) return cluster;
  const live = await readApprovedContainer(cluster, change, { pod, container });
  if (isRefusal(live)) return live;
  const blocker = await checkBeforeSend();
  if (blocker !== null) return blocker;
  const output = createOutputCollector(live.pod);
  const call = { pod, container, command: command.command, hasInput: script !== undefined, requestId: id, deadlineMs };
  const stream = await cluster.exec({ ...call, checkBeforeSend, onOutput: output.write });
  if (stream.kind !== "started") return stream.kind === "refused" ? stream.refusal : stream;
  const memoryLimit = textAt(live.container, "resources", "limits", "memory");
  const doubt = confirmPod(cluster, stream, { ...command, pod });
  keepRun(deps, { request, command, memoryLimit, stream, output, doubt });
  return { kind: "done", says: `Started in pod ${pod.name}.` };
}

type Place = Pick<PodCommand, "container" | "script"> & { readonly pod: ObjectRef };

async function readApprovedContainer(
  cluster: Cluster,
  change: EffectChange,
  place: Place,
): Promise<{ readonly pod: KubeObject; readonly container: Kube<V1Container> } | Refusal> {
  const { pod, container } = place;
  const identity = await cluster.identity("fresh");
  if (isRefusal(identity)) return identity;
  if (identity !== change.identity)
    return refuse("cluster-replaced", `${pod.cluster} is not the cluster that was approved.`, "Request it again.");
  const live: Kube<V1Pod> | Refusal | null = await cluster.read(pod);
  if (isRefusal(live)) return live;
  // Of all that was approved, only the image can change in a pod that stays.
  const running = listContainers(live?.spec, "app-first").find((item) => textAt(item, "name") === container);
  const isStaying = isSamePod(live, pod) && textAt(live, "metadata", "deletionTimestamp") === "";
  const approved: KubeValue<{ image: string }> | undefined = change.before;
  if (isStaying && textAt(running, "image") === textAt(approved, "image"))
    return { pod: mapAt(live), container: mapAt(running) };
  return refuse("plan-drifted", `${fullName(pod)} was deleted or changed just now.`, "Request it again.");
}

const isSamePod = (live: KubeObject | null, { uid }: ObjectRef): boolean => textAt(live, "metadata", "uid") === uid;

/**
 * The call names no uid, and a StatefulSet reuses names. So the pod is read once more, and a script goes only to the
 * approved one. Returns why the result can't be trusted, or null.
 */
async function confirmPod(cluster: Cluster, stream: ExecStream, { pod, script }: Place): Promise<string | null> {
  const live = await cluster.read(pod);
  if (!isRefusal(live) && isSamePod(live, pod)) {
    if (script !== undefined) stream.sendInput(script);
    return null;
  }
  if (script !== undefined) return "The pod could not be confirmed as the approved one, so the script was not sent.";
  return live === null || isRefusal(live) ? null : "Another pod took the name just as the command was sent.";
}

async function follow(deps: Deps, id: RequestId, signal: AbortSignal): Promise<GoalOutcome> {
  const outcome = await findRun(deps, id)?.outcome(signal);
  if (outcome !== undefined) return outcome;
  const saved = await readSavedResult(deps, id);
  return saved === null
    ? unknownOutcome("The bot was interrupted, and lost its connection to the pod.")
    : savedOutcome(saved);
}

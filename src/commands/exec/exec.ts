// `exec`: runs an approved command once in a pod, without a terminal.

import { refuseBotPod } from "../../core/kube/bot-pods.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import { roleForVerb } from "../../core/kube/role.ts";
import type { Person } from "../../core/person.ts";
import { checkPodCommandsOpen, execTraits, execVerb } from "../../core/policy/pod-commands.ts";
import type { Cluster } from "../../core/ports/clusters.ts";
import { findPodCommand } from "../../core/records/pod-command.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { formatDuration, minuteMs, parseDuration } from "../../core/time/duration.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { flag, parsedFlag, target } from "../../core/verbs/params.ts";
import { attachedScript, scriptParam } from "../../core/verbs/script.ts";
import { shellCommand } from "../../core/verbs/verbatim.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { workloads } from "../cluster/workloads/workloads.ts";
import { choosePod } from "./choose-pod.ts";
import { draftPodCommand } from "./draft.ts";

const defaultTimeoutMs = 5 * minuteMs;
/** A stream does not survive a restart of the bot, so it is not for long work. */
const maxTimeoutMs = 30 * minuteMs;

/** A WebSocket is opened with GET, and since Kubernetes 1.35 it needs `create` too. */
const execRights = { group: "", resource: "pods", subresource: "exec", verbs: ["get", "create"] } as const;

export const exec = defineChange({
  name: execVerb,
  ...execTraits,
  schema: 1,
  access: [execRights],
  summary: "Run a command once in a pod, without a terminal",
  examples: [
    "exec checkout -- nslookup cart",
    "exec sts/cart --timeout 10m because of the stale cache -- sh -c 'ls /tmp | wc -l'",
  ],
  params: {
    target: target({ kinds: workloads, withKind: ["pods"], scope: "object", summary: "the workload, Rollout or pod" }),
    container: flag({ usage: "NAME", summary: "the container; the pod's default one if left out" }),
    timeout: parsedFlag({ usage: "DURATION", summary: "how long to wait; 5m if left out, at most 30m" }, readTimeout),
    script: scriptParam,
    command: shellCommand({ usage: "COMMAND", summary: "the program and its arguments; no shell reads them" }),
  },
  attachment: attachedScript,
  needs: ["clusters"],
  observe: async ({ clusters }, args, { person, approved = [] }) => {
    const cluster = requireCluster(clusters, args.target.cluster);
    if (isRefusal(cluster)) return cluster;
    const closed = checkPodCommandsOpen(cluster.info, { isFree: true });
    if (closed !== null) return closed;
    const { command } = args;
    if (command === undefined)
      return refuse("missing-argument", "COMMAND is missing.", `Example: \`/ops exec ${args.target.name} -- ls /tmp\``);
    const chosen = await choosePod(
      { clusters, cluster, preferredUid: findPodCommand(approved)?.pod?.uid },
      args.target,
    );
    if (isRefusal(chosen)) return chosen;
    const { pod, owners } = chosen;
    const refusal =
      (await refuseBotPod(clusters, (owners[0] ?? pod).ref, pod.object)) ??
      (await checkMayExec(cluster, person, pod.ref));
    return refusal ?? { chosen, command };
  },
  decide: ({ chosen, command }, { container, script, timeout = defaultTimeoutMs }) =>
    draftPodCommand(chosen, { container, command, timeoutMs: timeout, ...(script !== undefined && { script }) }),
});

function readTimeout(text: string): number | Refusal {
  const ms = parseDuration(text);
  if (ms !== null && ms > 0 && ms <= maxTimeoutMs) return ms;
  return refuse(
    "bad-argument",
    `--timeout must be a duration of at most ${formatDuration(maxTimeoutMs)}, not “${text}”.`,
    "For example 90s or 10m. Longer work belongs in a Job.",
  );
}

/** There is no dry run, so only a review keeps people from approving what the cluster would refuse. */
async function checkMayExec(cluster: Cluster, person: Person, { namespace, name }: ObjectRef): Promise<Refusal | null> {
  const { verbs, ...resource } = execRights;
  const caller = { kind: "person", person, role: roleForVerb(execVerb) } as const;
  for (const verb of verbs) {
    const review = await cluster.canI(caller, { ...resource, verb, namespace, name });
    if (isRefusal(review)) return review;
    if (!review.allowed)
      return refuse(
        "cluster-forbids",
        `Cluster ${cluster.info.name} would refuse the command even after its approval: the right to ${verb} pods/exec in ${namespace} is missing.`,
        `Ask the cluster's admin to apply the roles. To print them: countersign rbac --cluster ${cluster.info.name}`,
      );
  }
  return null;
}

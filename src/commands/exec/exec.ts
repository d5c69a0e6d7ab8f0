// `exec`: runs an approved command once in a pod, without a terminal.

import { checkPodCommandsOpen, execTraits, execVerb } from "../../core/policy/pod-commands.ts";
import { maxJobTimeoutMs } from "../../core/records/pod-command.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { formatDuration, parseDuration } from "../../core/time/duration.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { flag, onOff, parsedFlag, target } from "../../core/verbs/params.ts";
import { attachedScript, scriptParam } from "../../core/verbs/script.ts";
import { shellCommand } from "../../core/verbs/verbatim.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { workloads } from "../cluster/workloads/workloads.ts";
import { commandAccess, draftCommand, observePlace } from "./place.ts";

export const exec = defineChange({
  name: execVerb,
  ...execTraits,
  schema: 1,
  access: commandAccess,
  summary: "Run a command once in a pod, without a terminal",
  examples: [
    "exec checkout -- nslookup cart",
    "exec sts/cart --timeout 10m because of the stale cache -- sh -c 'ls /tmp | wc -l'",
    "exec checkout --job --timeout 2h -- ./migrate",
  ],
  params: {
    target: target({
      kinds: workloads,
      withKind: ["pods", "cronjobs.batch"],
      scope: "object",
      summary: "the workload, Rollout or pod; with --job also a CronJob",
    }),
    container: flag({ usage: "NAME", summary: "the container; the pod's default one if left out" }),
    job: onOff("run it in a new pod from the workload's template, for long work"),
    image: flag({ usage: "IMAGE", summary: "run it in an ephemeral container with this image of the configuration" }),
    timeout: parsedFlag(
      { usage: "DURATION", summary: "the time limit: 5m, at most 30m; with --job 1h, at most 24h" },
      readTimeout,
    ),
    script: scriptParam,
    command: shellCommand({ usage: "COMMAND", summary: "the program and its arguments; no shell reads them" }),
  },
  attachment: attachedScript,
  needs: ["clusters"],
  observe: async ({ clusters }, args, context) => {
    const cluster = requireCluster(clusters, args.target.cluster);
    if (isRefusal(cluster)) return cluster;
    const closed = checkPodCommandsOpen(cluster.info, { isFree: true });
    if (closed !== null) return closed;
    const { command } = args;
    if (command === undefined)
      return refuse("missing-argument", "COMMAND is missing.", `Example: \`/ops exec ${args.target.name} -- ls /tmp\``);
    const wanted = { ...args, isFree: true, timeoutMs: args.timeout, hasScript: args.script !== undefined };
    const place = await observePlace(clusters, wanted, context);
    return isRefusal(place) ? place : { place, command };
  },
  decide: ({ place, command }, { container, script, timeout }, context) =>
    draftCommand(place, { container, command, timeoutMs: timeout, ...(script !== undefined && { script }) }, context),
});

function readTimeout(text: string): number | Refusal {
  const ms = parseDuration(text);
  if (ms !== null && ms > 0 && ms <= maxJobTimeoutMs) return ms;
  return refuse(
    "bad-argument",
    `--timeout must be a duration of at most ${formatDuration(maxJobTimeoutMs)}, not “${text}”.`,
    "For example 90s or 10m. More than 30m needs --job.",
  );
}

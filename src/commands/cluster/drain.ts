// `drain`: cordons a node and evicts its pods one after another, as kubectl does.

import { draft, formatObjectInProse, patchChange } from "../../changes/drafts/change.ts";
import { at, numberAt, textAt } from "../../core/json/json.ts";
import { fullName, isEviction, type KubeObject } from "../../core/kube/kube.ts";
import type { ObjectChange } from "../../core/records/object-change.ts";
import { objectChanges } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { onOff, target } from "../../core/verbs/params.ts";
import { classifyForDrain, type Drained, type DrainOutcome, evictionWithinMs } from "../../kubernetes/drain.ts";
import { type Live, readLive, requireCluster } from "../../kubernetes/live/live.ts";
import { findEndedWork, type Jobs, readJobs } from "./nodes/ended-work.ts";
import {
  blockedRisks,
  checkOverlappingBudgets,
  evictionRisks,
  type PodToEvict,
  planEviction,
  sortGuardedLast,
} from "./nodes/evictions.ts";
import { gracePeriodFlag, gracePeriodLine } from "./nodes/grace-period.ts";
import { countOtherSchedulableNodes, noNodesLeftRisks, otherNodesNotes } from "./nodes/other-nodes.ts";
import { type IsHidden, podRef } from "./nodes/pod-names.ts";
import { listBudgets, namespacedName, type PodsOnNode, podsOnNode } from "./nodes/pods-on-node.ts";

interface Facts extends PodsOnNode {
  readonly live: Live;
  readonly others: number;
  readonly jobs: Jobs;
  readonly budgets: readonly KubeObject[];
  /** The pods that the policy keeps from the requester, as `namespace/name`. */
  readonly hidden: ReadonlySet<string>;
}

/** How long to wait for evicted pods to go, on top of their own grace period. */
const podExitTimeoutMs = 10 * minuteMs;

export const drain = defineChange({
  name: "drain",
  intent: "cordon",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: [
    { group: "", resource: "nodes", verbs: ["patch"], in: "cluster" },
    { group: "", resource: "pods", subresource: "eviction", verbs: ["create"] },
    // Each pod is read again right before its eviction.
    { group: "", resource: "pods", verbs: ["get"] },
  ],
  summary: "Cordon a node and evict its pods",
  examples: ["drain node-2", "drain node-2 --delete-emptydir-data because of the kernel update"],
  params: {
    target: target({ kinds: ["nodes"], scope: "object", label: "Node", summary: "the node" }),
    deleteEmptydirData: onOff("also evict pods that lose the data of their emptyDir volumes"),
    force: onOff("also evict pods that no controller creates again"),
    gracePeriod: gracePeriodFlag,
    ignoreDaemonsets: onOff("always so: pods of DaemonSets stay"),
  },
  needs: ["clusters", "nameCheck"],
  observe: async ({ clusters, nameCheck }, args): Promise<Facts | Refusal> => {
    const live = await readLive(clusters, args.target);
    if (isRefusal(live)) return live;
    const cluster = requireCluster(clusters, args.target.cluster);
    if (isRefusal(cluster)) return cluster;
    const others = await countOtherSchedulableNodes(cluster, live);
    if (isRefusal(others)) return others;
    const pods = await podsOnNode(cluster, live.ref.name);
    if (isRefusal(pods)) return pods;
    const budgets = await listBudgets(cluster);
    if (isRefusal(budgets)) return budgets;

    const mayName = nameCheck();
    const where = { cluster: live.ref.cluster, kind: pods.kind };
    const hidden = new Set(pods.pods.filter((pod) => !mayName(podRef(pod, where), pod)).map(namespacedName));
    return { ...pods, live, others, budgets, hidden, jobs: await readJobs(cluster, pods.pods) };
  },
  decide: ({ live, others, budgets, kind, pods, missingSets, jobs, hidden }, args, { approved }) => {
    const name = fullName(live.ref);
    const isHidden: IsHidden = (pod) => hidden.has(namespacedName(pod));
    const outcomes = pods.map((pod) => ({
      pod,
      isHidden: isHidden(pod),
      outcome: classifyForDrain(pod, (namespace, set) => !missingSets.has(`${namespace}/${set}`)),
    }));
    const toEvict = sortGuardedLast(
      outcomes.filter((outcome): outcome is PodToEvict => outcome.outcome.kind === "evicted"),
      budgets,
    );
    // Pods come and go on a busy node. The approval covers the evictions of these pods, and that list stays fixed.
    const approvedEvictions =
      approved === undefined ? null : objectChanges(approved).filter(({ call }) => isEviction(call));
    const refusal =
      approvedEvictions === null
        ? (checkLossAllowed(toEvict, { name, ...args }) ?? checkOverlappingBudgets(toEvict, budgets))
        : null;
    if (refusal !== null) return refusal;
    const isCordoned = at(live.object, "spec", "unschedulable") === true;
    if (isCordoned && toEvict.length === 0)
      return refuse(
        "already-so",
        `${name} is cordoned and has no pods to evict.`,
        `To allow new pods on it: \`/ops uncordon ${name}\``,
      );
    const cordon = isCordoned ? [] : [patchChange(live, { spec: { unschedulable: true } })];
    const { gracePeriod } = args;
    const evictions =
      approvedEvictions ?? toEvict.map((pod) => planEviction(pod, { cluster: live.ref.cluster, kind }, gracePeriod));
    const uids = new Set(evictions.map(({ object }) => object.uid));
    const ended = findEndedWork(
      pods.filter((pod) => uids.has(textAt(pod, "metadata", "uid"))),
      jobs,
      isHidden,
    );
    const maxGraceSeconds = Math.max(
      0,
      ...toEvict.map(({ pod }) => gracePeriod ?? numberAt(pod, 30, "spec", "terminationGracePeriodSeconds")),
    );
    return draft({
      title: `Drain node ${formatObjectInProse(live.ref)}: evict ${counted(evictions.length, "pod")}`,
      changes: [...cordon, ...evictions],
      goals: [{ kind: "drained", object: live.ref }],
      undo: { kind: "command", invocation: { verb: "uncordon", args: { target: name } }, says: "Uncordon it" },
      risks: [
        ...noNodesLeftRisks(others, name),
        ...evictionRisks(evictions, name, ended),
        ...blockedRisks(toEvict, budgets),
      ],
      notes: [
        ...hiddenPodNotes(evictions),
        ...keptPodNotes(outcomes.map(({ outcome }) => outcome)),
        ...otherNodesNotes(others),
        `If a PodDisruptionBudget blocks an eviction, it is tried again for ${evictionWithinMs / minuteMs} minutes.`,
        "Only these pods are evicted. Pods that come to the node later are named at the end.",
        "Uncordon does not bring evicted pods back.",
      ],
      ...(gracePeriod !== undefined && { highlights: [gracePeriodLine(gracePeriod)] }),
      verifyWithinMs: podExitTimeoutMs + maxGraceSeconds * 1_000,
    });
  },
});

interface DrainArgs {
  readonly name: string;
  readonly deleteEmptydirData: boolean;
  readonly force: boolean;
  readonly gracePeriod: number | undefined;
}

/** Refuses permanent loss unless a flag allows it. The hint lists all the flags that are needed. */
function checkLossAllowed(
  toEvict: readonly PodToEvict[],
  { name, deleteEmptydirData, force, gracePeriod }: DrainArgs,
): Refusal | null {
  const losingData = deleteEmptydirData ? [] : toEvict.filter(({ outcome }) => outcome.loses.length > 0);
  const unmanaged = force ? [] : toEvict.filter(({ outcome }) => outcome.isUnmanaged);
  if (losingData.length + unmanaged.length === 0) return null;
  const message = [
    ...(losingData.length === 0
      ? []
      : [`These pods would lose their emptyDir data: ${formatPods(losingData, formatLosses)}.`]),
    ...(unmanaged.length === 0
      ? []
      : [`No controller would create these pods again: ${formatPods(unmanaged, () => "")}.`]),
  ];
  const flags = [
    ...(deleteEmptydirData || losingData.length > 0 ? [" --delete-emptydir-data"] : []),
    ...(force || unmanaged.length > 0 ? [" --force"] : []),
    ...(gracePeriod === undefined ? [] : [` --grace-period ${gracePeriod}`]),
  ].join("");
  return refuse("missing-argument", message.join(" "), `To evict them too: \`/ops drain ${name}${flags}\``);
}

const formatLosses = ({ loses }: Drained): string => ` (${loses.join(", ")})`;

const maxNamesShown = 10;

function formatPods(toEvict: readonly PodToEvict[], suffix: (outcome: Drained) => string): string {
  const named = toEvict.filter(({ isHidden }) => !isHidden);
  const names = named.slice(0, maxNamesShown).map(({ pod, outcome }) => `${namespacedName(pod)}${suffix(outcome)}`);
  const rest = toEvict.length - names.length;
  if (names.length === 0) return `${rest} that the requester may not read`;
  return `${names.join(", ")}${rest > 0 ? ` and ${rest} more` : ""}`;
}

function hiddenPodNotes(evictions: readonly ObjectChange[]): readonly string[] {
  const count = evictions.filter(({ isHidden }) => isHidden).length;
  return count === 0 ? [] : [`Pods that are hidden, since the requester may not read them: ${count}.`];
}

const stayReasons = { leaving: "being deleted already", daemon: "of DaemonSets", static: "static" } as const;

function keptPodNotes(outcomes: readonly DrainOutcome[]): readonly string[] {
  const counts = (["daemon", "static", "leaving"] as const).map((kind) => {
    const count = outcomes.filter((outcome) => outcome.kind === kind).length;
    return count === 0 ? "" : `${count} ${stayReasons[kind]}`;
  });
  const nonEmpty = counts.filter((text) => text !== "");
  return nonEmpty.length === 0 ? [] : [`Pods that are not evicted: ${nonEmpty.join(", ")}.`];
}

// Determines the obstacle that keeps an unschedulable pod off the nodes.
import { textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { conditionOf } from "../../kubernetes/health/conditions.ts";
import { isWanted } from "../../kubernetes/health/containers.ts";
import { isNodeComing, isPlaceholder } from "../../kubernetes/health/starting.ts";
import { momentAt } from "../../kubernetes/health/times.ts";
import { isCordoned, selectsNode, untolerated } from "./node-rules.ts";
import {
  closestExclusion,
  type Exclusion,
  type Obstacle,
  obstacleOf,
  parseSchedulerMessage,
} from "./scheduler-message.ts";
import type { World } from "./world.ts";

export interface Unscheduled {
  readonly key: string;
  readonly since: number | null;
  /** The scheduler's message, without the part about preemption. */
  readonly said: string;
  readonly obstacle: Obstacle;
  readonly exclusion: Exclusion;
  /** The number of nodes; 0 if the message has none. */
  readonly nodes: number;
}

/** The scheduler needs moments, and an autoscaler's first node about a minute. */
export const settlingMs = 60_000;

export function unscheduledOf(world: World, pod: KubeObject): Unscheduled | null {
  const condition = conditionOf(pod, "PodScheduled");
  // A pod that has no node never had one.
  const since = momentAt(pod, "metadata", "creationTimestamp");
  if (!isWanted(pod) || textAt(condition, "status") !== "False") return null;
  if (textAt(condition, "reason") === "SchedulingGated" || world.at - (since ?? 0) <= settlingMs) return null;
  if (isNodeComing(world, pod) || isPlaceholder(pod)) return null;
  const message = textAt(condition, "message");
  const { nodes, exclusions } = parseSchedulerMessage(message);
  const exclusion = behind(world, pod, exclusions);
  if (exclusion === undefined) return null;
  const obstacle = obstacleOf(exclusion);
  const [said = ""] = message.split(/\.(?:\s|$)/);
  return { key: `${obstacle} ${resourceIn(exclusion)}`, since, said: `${said}.`, obstacle, exclusion, nodes };
}

/** `cpu`, `memory`, `nvidia.com/gpu`, `pods`; "" if the exclusion is not about capacity. */
export const resourceIn = ({ reason }: Exclusion): string =>
  reason.startsWith("Too many pods") ? "pods" : (/^Insufficient (\S+)/.exec(reason)?.[1] ?? "");

/**
 * Picks the exclusion to blame. Nodes that a selector or their own taint always excludes are not to blame if other
 * nodes would fit but for a cordon or a taint.
 */
function behind(world: World, pod: KubeObject, exclusions: readonly Exclusion[]): Exclusion | undefined {
  const found = closestExclusion(exclusions);
  if (found === undefined || !["selector", "taint"].includes(obstacleOf(found))) return found;
  const meant = world.all("Node").filter((node) => selectsNode(pod, node));
  const only = meant.some((node) => isCordoned(node) && untolerated(pod, node).length === 0)
    ? "cordon"
    : meant.some((node) => untolerated(pod, node).length > 0)
      ? "taint"
      : "selector";
  return exclusions.find((one) => obstacleOf(one) === only) ?? found;
}

/** Nodes that are cordoned and would otherwise do. */
export const cordonedFor = (world: World, pod: KubeObject): readonly KubeObject[] =>
  world.all("Node").filter((node) => isCordoned(node) && selectsNode(pod, node) && untolerated(pod, node).length === 0);

// Finds nodes that are not ready, have no network, are under pressure or have stopped reporting.
import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { counted } from "../../../core/text/plural.ts";
import type { Cause } from "../cause.ts";
import { conditionOf, isTrue } from "../conditions.ts";
import type { Next } from "../finding.ts";
import { nameOf } from "../named.ts";
import { isCordoned } from "../node-rules.ts";
import { momentAt } from "../times.ts";
import { harmedBy } from "./node-harm.ts";

type NodeCause = Pick<Cause, "slug" | "means" | "fix"> & {
  readonly type: string;
  readonly says: (node: string, status: string) => string;
  readonly next: (node: KubeObject) => readonly Next[];
};

/** A condition that flaps briefly is no problem. */
const settledMs = 30_000;

const conditionCause = ({ type, says, next, ...words }: NodeCause): Cause => ({
  ...words,
  layer: "node",
  shownBy: `The condition ${type} in the node's status.`,
  find: (world) =>
    world.all("Node").flatMap((node) => {
      const condition = conditionOf(node, type);
      const status = textAt(condition, "status");
      const isSick = type === "Ready" ? ["False", "Unknown"].includes(status) : status === "True";
      const since = isSick ? momentAt(condition, "lastTransitionTime") : null;
      if (!isSick || world.at - (since ?? 0) < settledMs) return [];
      const harmed = harmedBy(world, node, since, ["Ready", "NetworkUnavailable"].includes(type));
      // A cordoned node that affects no pod is under maintenance.
      if (isCordoned(node) && harmed.length === 0) return [];
      const { name } = nameOf(node);
      return [
        {
          object: nameOf(node),
          since,
          harmed: [nameOf(node), ...harmed],
          says: says(name, status),
          evidence: [
            { says: textAt(condition, "message") || `${type} is ${status}.`, weight: 90 },
            ...(harmed.length === 0
              ? []
              : [
                  {
                    says: `${counted(harmed.length, "pod suffers", "pods suffer")} from it.`,
                    weight: 5,
                  },
                ]),
          ],
          next: next(node),
        },
      ];
    }),
});

const describe = (node: KubeObject): readonly Next[] => [
  { kind: "run", label: "Details", verb: "describe", on: nameOf(node) },
];

/** The kubelet renews its lease every 10 seconds; kube-controller-manager calls the node unknown after 50. */
const leaseMs = 90_000;

const silent: Cause = {
  slug: "node-silent",
  layer: "node",
  means: "A node's kubelet stopped reporting, and the node still counts as ready: nobody has noticed yet.",
  shownBy: "An old lease in kube-node-lease, while the node's status says Ready.",
  fix: "See whether the machine runs, and whether kube-controller-manager does, which should notice.",
  find: (world) =>
    world.all("Node").flatMap((node) => {
      const { name } = nameOf(node);
      const since = momentAt(world.get({ kind: "Lease", namespace: "kube-node-lease", name }), "spec", "renewTime");
      if (since === null || !isTrue(node, "Ready")) return [];
      const beat = momentAt(conditionOf(node, "Ready"), "lastHeartbeatTime") ?? 0;
      if (world.at - Math.max(since, beat) <= leaseMs) return [];
      return [
        {
          object: nameOf(node),
          since,
          harmed: [nameOf(node), ...harmedBy(world, node, since, true)],
          says: `the kubelet of ${name} stopped reporting`,
          evidence: [{ says: `It last renewed its lease at ${new Date(since).toISOString()}.`, weight: 80 }],
          next: describe(node),
        },
      ];
    }),
};

export const nodes: readonly Cause[] = [
  conditionCause({
    slug: "node-not-ready",
    type: "Ready",
    means: "A node's kubelet does not report, or says that it can't run pods.",
    fix: "See whether the machine, its network and its kubelet run. If it is gone for good, delete the node, so that its pods move.",
    says: (node, status) =>
      status === "Unknown" ? `node ${node} is not ready: its kubelet stopped reporting` : `node ${node} is not ready`,
    next: (node) => [
      ...describe(node),
      {
        kind: "edit",
        says: `See whether the machine ${nameOf(node).name} and its kubelet run. If it is gone for good, delete the node.`,
      },
    ],
  }),
  conditionCause({
    slug: "node-network-unavailable",
    type: "NetworkUnavailable",
    means: "A node's network is not set up, so pods there reach nobody.",
    fix: "See whether the network plugin's pod on that node runs.",
    says: (node) => `the network of node ${node} is not set up`,
    next: describe,
  }),
  conditionCause({
    slug: "node-memory-pressure",
    type: "MemoryPressure",
    means: "A node is short of memory: the kubelet takes no new pods and evicts others.",
    fix: "Find what uses more memory than it requests, and raise its request.",
    says: (node) => `node ${node} is short of memory`,
    next: (node) => [
      ...describe(node),
      { kind: "edit", says: "Find what uses more memory than it requests, and raise its request." },
    ],
  }),
  conditionCause({
    slug: "node-disk-pressure",
    type: "DiskPressure",
    means: "A node is short of disk: the kubelet removes images, takes no new pods and evicts others.",
    fix: "Free disk on the node: logs, images, emptyDir volumes.",
    says: (node) => `node ${node} is short of disk`,
    next: (node) => [
      ...describe(node),
      { kind: "edit", says: "Free disk on the node: logs, images, emptyDir volumes." },
    ],
  }),
  conditionCause({
    slug: "node-pid-pressure",
    type: "PIDPressure",
    means: "A node is short of process ids: programs there can't start others.",
    fix: "Find what starts so many processes, and set podPidsLimit.",
    says: (node) => `node ${node} is short of process ids`,
    next: (node) => [
      ...describe(node),
      { kind: "edit", says: "Find what starts so many processes, and set podPidsLimit." },
    ],
  }),
  silent,
];

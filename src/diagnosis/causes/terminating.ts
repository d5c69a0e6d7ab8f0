// Finds pods that are stuck in Terminating.

import { listAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { isTrue } from "../../kubernetes/find-condition.ts";
import { momentAt } from "../../kubernetes/health/times.ts";
import type { Cause } from "../cause.ts";
import { nameOf } from "../object-names.ts";
import { groupPodsBySymptom, workloadFindingFields } from "../pod-groups.ts";
import type { Snapshot } from "../snapshot.ts";
import { findRunningHook } from "./not-started.ts";

/** The deletion timestamp is the end of the grace period. The kubelet needs a little more time after it. */
const toleranceMs = 60_000;

function findSymptom(snapshot: Snapshot, pod: KubeObject) {
  const since = momentAt(pod, "metadata", "deletionTimestamp");
  if (since === null || snapshot.at - since <= toleranceMs) return null;
  const finalizers = listAt(pod, "metadata", "finalizers").map(String);
  return { key: finalizers.join(" "), since, finalizers };
}

export const terminating: Cause = {
  slug: "stuck-terminating",
  layer: "pod",
  outlastsCause: true,
  means: "Pods outlive their grace period: a finalizer holds them, or their node does not answer.",
  shownBy: "A deletion timestamp that has passed, and metadata.finalizers.",
  fix: "See why the controller of the finalizer, or the node, does not answer. End the pod by force only if its program can't run any more.",
  find: (snapshot) =>
    groupPodsBySymptom(snapshot, (pod) => findSymptom(snapshot, pod)).map((group) => {
      const { finalizers } = group.sign;
      const [pod = group.workload] = group.pods;
      const { namespace, name } = nameOf(pod);
      const node = textAt(pod, "spec", "nodeName");
      const hasFinalizers = finalizers.length > 0;
      const killFailure = snapshot.events(nameOf(pod)).find(({ reason }) => reason === "FailedKillPod");
      const isNodeReady = isTrue(snapshot.get({ kind: "Node", namespace: "", name: node }), "Ready");
      const hook = isNodeReady ? findRunningHook(snapshot, pod) : null;
      const delay = isNodeReady
        ? (hook?.what ?? `the kubelet of ${node} has not stopped it`)
        : `no word from ${node || "the kubelet"}`;
      const kubeletProblem = killFailure === undefined ? delay : `the kubelet of ${node} fails to stop it`;
      // A Deployment starts the replacement at once. A StatefulSet starts it only when the pod is gone.
      const blocksReplacement = textAt(group.workload, "kind") === "StatefulSet";
      const fault = hasFinalizers ? `held by the finalizer ${finalizers.join(", ")}` : kubeletProblem;
      return {
        ...workloadFindingFields(group),
        message: `${group.pods.length === 1 ? name : `${group.pods.length} pods`} can't end: ${fault}`,
        ...(group.pods.length > 1 && { fault }),
        involvesNode: !hasFinalizers && (killFailure !== undefined || !hook),
        evidence: [
          { message: "The grace period is over, and the pod is still there.", weight: hasFinalizers ? 70 : 55 },
          ...(killFailure === undefined ? [] : [{ message: textAt(killFailure, "message"), weight: 25 }]),
          ...(blocksReplacement
            ? [{ message: "A StatefulSet starts no successor before it is gone.", weight: 25 }]
            : []),
        ],
        next: [
          hasFinalizers
            ? {
                kind: "edit",
                message:
                  "See why the finalizer's controller does not answer. If it is gone for good, remove the finalizer:",
                paste: `kubectl -n ${namespace} patch pod ${name} --type=merge -p '{"metadata":{"finalizers":null}}'`,
              }
            : {
                kind: "edit",
                message: `Only if its program can't run any more, as when the machine is off, end it by force. ${
                  blocksReplacement
                    ? `Otherwise two copies of ${name} may run at once and corrupt their data`
                    : "This does not stop the program"
                }:`,
                paste: `kubectl -n ${namespace} delete pod ${name} --grace-period=0 --force`,
              },
        ],
      };
    }),
};

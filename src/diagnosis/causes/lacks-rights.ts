// Finds programs that exit because their service account lacks an RBAC right.
import { textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { containersOf, isActivePod, isFailing } from "../../kubernetes/health/containers.ts";
import type { Cause } from "../cause.ts";
import { faultFields, type NextStep } from "../finding.ts";
import { findExitReason } from "../log-reason.ts";
import { nameOf } from "../object-names.ts";
import { formatPodCount, groupPodsBySymptom, problemSince, workloadFindingFields } from "../pod-groups.ts";
import { findBlamedRelease, rollbackSteps } from "../release.ts";
import type { Snapshot } from "../snapshot.ts";

/** Source: k8s.io/apiserver pkg/endpoints/handlers/responsewriters/errors.go */
const forbiddenPattern =
  /is forbidden: User "system:serviceaccount:([^:"\s]+):([^"\s]+)" cannot (\S+) resource "([^"\s]+)" in API group "([^"\s]*)"(?: in the namespace "([^"\s]+)")?/;

interface Right {
  readonly account: string;
  readonly verb: string;
  readonly resource: string;
  /** "" for the whole cluster. */
  readonly namespace: string;
}

function parseMissingRight(log: string): Right | null {
  // An error that the program survives is not why it exits.
  if (!findExitReason(log).includes("is forbidden")) return null;
  const found = [...log.replaceAll('\\"', '"').matchAll(new RegExp(forbiddenPattern, "g"))].at(-1);
  if (found === undefined) return null;
  const [, accountNamespace = "", account = "", verb = "", resource = "", group = "", namespace = ""] = found;
  return {
    account: `${accountNamespace}:${account}`,
    verb,
    resource: group === "" ? resource : `${resource}.${group}`,
    namespace,
  };
}

function findSymptom(snapshot: Snapshot, pod: KubeObject) {
  const failing = isActivePod(pod)
    ? containersOf(pod).filter((container) => !container.isReady || isFailing(container, snapshot.at))
    : [];
  const right = failing.map(({ name }) => parseMissingRight(snapshot.log(pod, name))).find((parsed) => parsed !== null);
  const podAccount = `${nameOf(pod).namespace}:${textAt(pod, "spec", "serviceAccountName") || "default"}`;
  // A log can name any account, so only rights for the pod's own account are suggested.
  if (right?.account !== podAccount) return null;
  return { ...right, key: Object.values(right).join(" "), since: problemSince(snapshot, pod, ["BackOff"]) };
}

export const lacksRights: Cause = {
  slug: "lacks-rights",
  layer: "configuration",
  means: "A program asks the API server for something that its service account may not do, and ends or stays unready.",
  shownBy: "The API server's refusal in the container's log.",
  fix: "Give the service account the right, or another service account to the pods.",
  find: (snapshot) =>
    groupPodsBySymptom(snapshot, (pod) => findSymptom(snapshot, pod)).map((group) => {
      const { account, verb, resource, namespace } = group.sign;
      const release = findBlamedRelease(snapshot, group);
      const where = namespace === "" ? "in the whole cluster" : `in ${namespace}`;
      return {
        ...workloadFindingFields(group),
        ...faultFields(
          `${formatPodCount(snapshot, group)} can't run`,
          `the service account ${account.split(":")[1]} may not ${verb} ${resource} ${where}`,
        ),
        evidence: [
          { message: "The API server refuses it in the last lines of the log.", weight: 85 },
          ...(release?.evidence ?? []),
        ],
        next: [...rollbackSteps(release, group.workload), grantStep(group.sign)],
      };
    }),
};

/** A program exits at its first denial, so this also includes the verbs that it would need next. */
function suggestedVerbs({ verb, resource }: Right): { readonly verbs: readonly string[]; readonly why: string } {
  if (verb === "list" || verb === "watch")
    return { verbs: ["get", "list", "watch"], why: ", with the others that a controller needs to follow objects" };
  if (resource === "leases.coordination.k8s.io" && ["get", "create", "update"].includes(verb))
    return { verbs: ["get", "create", "update"], why: ", with the others that a leader election needs" };
  return { verbs: [verb], why: "" };
}

function grantStep(right: Right): NextStep {
  const { account, verb, resource, namespace } = right;
  const { verbs, why } = suggestedVerbs(right);
  const name = `${account.split(":")[1]}-${verb}-${resource.split(/[./]/)[0]}`;
  const [kind, namespaceFlag] = namespace === "" ? ["clusterrole", ""] : ["role", ` --namespace ${namespace}`];
  const warning =
    resource === "secrets" && verbs.includes("get")
      ? `. It can then read every Secret in ${namespace || "the cluster"}`
      : "";
  return {
    kind: "edit",
    message: `To give it the right${why}${warning}:`,
    paste: [
      `kubectl create ${kind} ${name} --verb ${verbs.join(",")} --resource ${resource}${namespaceFlag}`,
      `kubectl create ${kind}binding ${name} --${kind} ${name} --serviceaccount ${account}${namespaceFlag}`,
    ].join("\n"),
  };
}

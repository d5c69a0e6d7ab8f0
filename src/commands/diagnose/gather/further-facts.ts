// Gathers further objects, such as webhooks and DNS pods, only when the facts of a diagnosis point to them.
import { at, isJsonObject, listAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { selectorText } from "../../../kubernetes/selector.ts";
import { failedWebhook, serviceIn } from "../causes/webhook-fails.ts";
import { conditionIn } from "../conditions.ts";
import { unresolved } from "../logged.ts";
import { type Named, nameOf } from "../named.ts";
import { gatherBlockers } from "./blockers.ts";
import type { FactKind, Gathering } from "./gathering.ts";
import { gatherHelmReleases } from "./of-helm.ts";
import { gatherIngressFacts } from "./of-ingresses.ts";
import { gatherSparkFacts } from "./of-spark.ts";
import { gatherVolumes } from "./of-volumes.ts";

export async function gatherFurtherFacts(gathering: Gathering, target: Named | null, now: number): Promise<void> {
  await gatherSparkFacts(gathering, target, now);
  const messages = [
    ...gathering.all("Event").map((event) => textAt(event, "message")),
    ...[...gathering.all("ReplicaSet"), ...gathering.all("Deployment")].map(
      (one) => conditionIn(one, "ReplicaFailure")?.message ?? "",
    ),
  ];
  await Promise.all([
    gatherBlockers(gathering, now).then(() => gatherVolumes(gathering)),
    gatherIngressFacts(gathering, target, now),
    webhooks(gathering, messages),
    aggregatedApis(gathering),
    dns(gathering),
    headless(gathering),
    gatherHelmReleases(gathering),
    budgets(gathering, target),
    intendedWorkloads(gathering, target),
    terminatingNamespaces(gathering, messages, target),
  ]);
}

async function webhooks(gathering: Gathering, messages: readonly string[]): Promise<void> {
  const failed = messages.filter((text) => failedWebhook.test(text));
  if (failed.length === 0) return;
  const services = new Map(
    failed.flatMap((text) => serviceIn(text) ?? []).map((one) => [`${one.namespace} ${one.name}`, one]),
  );
  await Promise.all([
    gathering.list({ kind: "MutatingWebhookConfiguration", namespace: null }),
    gathering.list({ kind: "ValidatingWebhookConfiguration", namespace: null }),
    ...[...services.values()].slice(0, 3).map(async (one) => {
      const service = await gathering.read({ ...one, kind: "Service" });
      const selector = at(service ?? undefined, "spec", "selector");
      const labelSelector = isJsonObject(selector) ? selectorText({ matchLabels: selector }) : "";
      if (labelSelector !== "") await gathering.list({ kind: "Pod", namespace: one.namespace, labelSelector });
    }),
  ]);
}

/** An autoscaler without metrics and a namespace stuck in deletion both depend on aggregated APIs. */
async function aggregatedApis(gathering: Gathering): Promise<void> {
  const isBlind = gathering
    .all("HorizontalPodAutoscaler")
    .some((one) => /unable to fetch metrics from/.test(conditionIn(one, "ScalingActive")?.message ?? ""));
  if (isBlind) await gathering.list({ kind: "APIService", namespace: null });
}

async function dns(gathering: Gathering): Promise<void> {
  if (!gathering.logs.some(({ text }) => unresolved.test(text))) return;
  await gathering.list({ kind: "Pod", namespace: "kube-system", labelSelector: "k8s-app=kube-dns" });
}

async function headless(gathering: Gathering): Promise<void> {
  const services = gathering.all("StatefulSet").map((set): Named & { readonly kind: "Service" } => ({
    kind: "Service",
    namespace: nameOf(set).namespace,
    name: textAt(set, "spec", "serviceName"),
  }));
  await Promise.all(services.filter((one) => one.name !== "" && !gathering.has(one)).map((one) => gathering.read(one)));
}

/** A drain of a node waits for disruption budgets in any namespace. */
async function budgets(gathering: Gathering, target: Named | null): Promise<void> {
  const isCordoned = gathering.all("Node").some((node) => at(node, "spec", "unschedulable") === true);
  if (target?.kind === "Node" && isCordoned) await gathering.list({ kind: "PodDisruptionBudget", namespace: null });
}

/** Reads the workloads that a service without pods may be meant for. A workload that is the target is known already. */
async function intendedWorkloads(gathering: Gathering, target: Named | null): Promise<void> {
  if (target !== null && !["Service", "Ingress", "Namespace"].includes(target.kind)) return;
  const empty = gathering.all("EndpointSlice").filter((slice) => listAt(slice, "endpoints").length === 0);
  const kinds: readonly FactKind[] = [
    "Deployment",
    "StatefulSet",
    ...(target?.kind === "Service" ? ["ReplicaSet" as const] : []),
  ];
  const namespaces = [...new Set(empty.map((slice) => nameOf(slice).namespace))].slice(0, 5);
  await Promise.all(namespaces.flatMap((namespace) => kinds.map((kind) => gathering.list({ kind, namespace }))));
}

async function terminatingNamespaces(
  gathering: Gathering,
  messages: readonly string[],
  target: Named | null,
): Promise<void> {
  const said = messages.map((text) => /in namespace (\S+) because it is being terminated/.exec(text)?.[1] ?? "");
  const names = new Set([...said, target?.kind === "Namespace" ? target.name : ""].filter((name) => name !== ""));
  const read = await Promise.all(
    [...names].slice(0, 3).map((name) => gathering.read({ kind: "Namespace", namespace: "", name })),
  );
  const isStuck = (namespace: KubeObject | null): boolean =>
    namespace !== null && conditionIn(namespace, "NamespaceDeletionDiscoveryFailure")?.isTrue === true;
  if (read.some(isStuck)) await gathering.list({ kind: "APIService", namespace: null });
}

// Gathers the custom resources that own, steer or route to the target of a diagnosis, and what those rely on.
import { at, textAt } from "../../../core/json/json.ts";
import { type Kind, type KubeObject, labelsOf } from "../../../core/kube/kube.ts";
import { isBuiltInGroup } from "../../../core/policy/built-in-groups.ts";
import { workloadState } from "../../../kubernetes/health/workload-status.ts";
import { sparkGroup } from "../../../kubernetes/spark/application.ts";
import { dependenciesOf, deployingApps, gatewayGroup, isName, isRoute, servedBy } from "../custom/references.ts";
import { failuresOf } from "../custom/status.ts";
import { reportsOwnState } from "../custom.ts";
import { nameOf, type ObjectName, objectKey } from "../named.ts";
import { podDependencies } from "../needs.ts";
import { selects, templateLabels } from "../snapshot.ts";
import type { Gathering } from "./gathering.ts";

/** Each kind and each object costs a request. */
const maxKinds = 80;
const maxObjects = 20;
const maxDepth = 3;

const steering = ["scaledobjects.keda.sh", "verticalpodautoscalers.autoscaling.k8s.io"];
const routing = [
  `httproutes.${gatewayGroup}`,
  `grpcroutes.${gatewayGroup}`,
  "virtualservices.networking.istio.io",
  "destinationrules.networking.istio.io",
];
const delivering = ["certificates.cert-manager.io", "externalsecrets.external-secrets.io"];
const apps = [
  "applications.argoproj.io",
  "kustomizations.kustomize.toolkit.fluxcd.io",
  "helmreleases.helm.toolkit.fluxcd.io",
];
const known = [...steering, ...routing, ...delivering, ...apps, `gateways.${gatewayGroup}`];

const kindId = ({ resource, group }: Kind): string => `${resource}.${group}`;

export async function gatherCustomResources(gathering: Gathering, target: ObjectName | null): Promise<void> {
  // Its operator alone steers a Spark application.
  if (target?.kind.endsWith("SparkApplication")) return;
  // Discovery has each group's preferred version first.
  const served = (await gathering.kinds()).filter(({ group }) => !isBuiltInGroup(group) && group !== sparkGroup);
  const kinds = [...Map.groupBy(served, kindId).values()].flatMap((versions) => versions.slice(0, 1));
  const namespace = target === null ? null : target.kind === "Namespace" ? target.name : target.namespace;
  if (namespace !== "")
    await Promise.all([listKinds(gathering, kinds, target, namespace), readWarned(gathering, kinds)]);
  await readApps(gathering, kinds);
  for (let depth = 0; depth < maxDepth; depth++) await readReliedOn(gathering, kinds);
}

/** A healthy object costs only the kinds that are known to steer or route. Otherwise any kind may hold the cause. */
async function listKinds(
  gathering: Gathering,
  kinds: readonly Kind[],
  target: ObjectName | null,
  namespace: string | null,
) {
  const isWide = target === null || target.kind === "Namespace" || isOffOrShort(gathering.get(target));
  const usesSecrets = () =>
    target?.kind === "Secret" ||
    gathering.all("Ingress").some((one) => at(one, "spec", "tls") !== undefined) ||
    gathering.all("Pod").some((pod) => podDependencies(pod).some(({ kind }) => kind === "Secret"));
  const usual = isWide
    ? known
    : [...steering, ...(isReached(gathering, target) ? routing : []), ...(usesSecrets() ? delivering : [])];
  const here = kinds.filter((kind) => kind.namespaced || namespace === null);
  const hasStatus = ({ verbs, subresources }: Kind) => verbs.includes("list") && subresources.includes("status");
  const others = isWide ? here.filter((kind) => hasStatus(kind) && !known.includes(kindId(kind))) : [];
  await Promise.all([
    ...here.filter((kind) => usual.includes(kindId(kind))).map((kind) => gathering.listCustom(kind, { namespace })),
    ...gathering
      .atMost(maxKinds, "kinds of custom resources", others)
      .map((kind) => gathering.listCustom(kind, { namespace }, true)),
  ]);
}

/** Routes lead only to Services. */
function isReached(gathering: Gathering, target: ObjectName | null): boolean {
  const object = target === null ? undefined : gathering.get(target);
  if (object === undefined || object.kind === "Service" || isRoute(object)) return true;
  const labels = [templateLabels(object), ...gathering.all("Pod").map(labelsOf)];
  return gathering.all("Service").some((service) => labels.some((label) => selects(service, label)));
}

/** Failing pods have their own cause. Missing pods may be an operator's doing. */
function isOffOrShort(object: KubeObject | undefined): boolean {
  if (object === undefined || !["Deployment", "StatefulSet"].includes(nameOf(object).kind)) return false;
  const { desired, updated } = workloadState(object);
  return desired === 0 || updated === 0;
}

async function readWarned(gathering: Gathering, kinds: readonly Kind[]): Promise<void> {
  const named = gathering.all("Event").flatMap((event) => {
    const field = (name: string) => textAt(event, "involvedObject", name);
    const one = { kind: field("kind"), namespace: field("namespace"), name: field("name") };
    const served = kinds.find(({ kind, group }) => kind === one.kind && field("apiVersion").startsWith(`${group}/`));
    // An event's author chooses the object that it names.
    const isHere = one.namespace === nameOf(event).namespace && isName(one.name);
    return isHere && served !== undefined ? [{ ...one, served }] : [];
  });
  await readAll(gathering, "custom resources with warnings", named);
}

async function readAll(gathering: Gathering, what: string, named: readonly (ObjectName & { readonly served: Kind })[]) {
  const fresh = new Map(named.filter((one) => !gathering.has(one)).map((one) => [objectKey(one), one]));
  await Promise.all(
    gathering
      .atMost(maxObjects, what, [...fresh.values()])
      .map(({ served, namespace, name }) => gathering.readCustom(served, namespace, name)),
  );
}

async function readApps(gathering: Gathering, kinds: readonly Kind[]): Promise<void> {
  const workloads = ["Deployment", "StatefulSet", "DaemonSet", "CronJob", "Rollout"].flatMap((kind) =>
    gathering.all(kind),
  );
  const named = [...new Map(workloads.flatMap(deployingApps).map((one) => [objectKey(one), one])).values()].flatMap(
    (one) => {
      const served = kinds.find((kind) => kind.kind === one.kind && apps.includes(kindId(kind)));
      return served === undefined || gathering.isListed(one.kind, null) ? [] : [{ ...one, served }];
    },
  );
  await Promise.all(
    gathering
      .atMost(maxObjects, "apps", named)
      .map(({ served, namespace, name }) =>
        namespace === ""
          ? gathering.listCustom(served, { namespace: null, fieldSelector: `metadata.name=${name}` })
          : gathering.readCustom(served, namespace, name),
      ),
  );
}

/** A route's status does not show that its Gateway fails or does not exist. */
async function readReliedOn(gathering: Gathering, kinds: readonly Kind[]): Promise<void> {
  const asking = gathering.all().filter((one) => reportsOwnState(one) && (isRoute(one) || failuresOf(one).length > 0));
  const named = asking.flatMap((object) =>
    dependenciesOf(object).flatMap((one) => {
      const namesakes = kinds.filter(({ kind }) => kind === one.kind);
      const served =
        namesakes.find(({ group }) => textAt(object, "apiVersion").startsWith(`${group}/`)) ?? namesakes[0];
      return served === undefined ? [] : [{ ...one, served }];
    }),
  );
  const backends = asking.filter(isRoute).flatMap(servedBy);
  await Promise.all([
    readAll(gathering, "custom resources that others rely on", named),
    // These cost no request.
    ...backends
      .filter(({ kind, namespace }) => kind === "Service" && gathering.isListed(kind, namespace))
      .map((backend) => gathering.read({ ...backend, kind: "Service" })),
  ]);
}

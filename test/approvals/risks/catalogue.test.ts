// Tests the risks of custom resources, both those of well-known controllers and unknown ones.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { controllers } from "../../../src/approvals/risks/catalogue/index.ts";
import { riskFactsOf } from "../../../src/approvals/risks/risks.ts";
import { change, digest, kindsOf, type Manifest } from "./make.ts";

const object = (type: string, spec: object = { a: 1 }): Manifest => {
  const [group = "", kind = ""] = type.split(" ");
  return { apiVersion: `${group}/v1`, kind, metadata: { name: "it" }, spec };
};
const said = (before: Manifest | null, after: Manifest | null): readonly string[] =>
  riskFactsOf([change(before, after)]).map(({ level, says }) => `${level}: ${says}`);

describe("ways into the cluster are told with their hosts", () => {
  const ways: readonly (readonly [string, object, string])[] = [
    ["networking.istio.io Gateway", { servers: [{ hosts: ["*"] }] }, "every host"],
    ["networking.istio.io Gateway", { servers: [{ hosts: ["shop/a.example", "b.example"] }] }, "a.example, b.example"],
    [
      "networking.istio.io VirtualService",
      { hosts: ["a.example"], http: [{ route: [{ destination: { host: "web" } }] }] },
      "a.example",
    ],
    ["traefik.io IngressRoute", { routes: [{ match: "Host(`a.example`) && PathPrefix(`/x`)" }] }, "a.example"],
    ["projectcontour.io HTTPProxy", { virtualhost: { fqdn: "a.example" } }, "a.example"],
    ["k8s.nginx.org VirtualServer", { host: "a.example" }, "a.example"],
    ["getambassador.io Mapping", { hostname: "*" }, "every host"],
    ["externaldns.k8s.io DNSEndpoint", { endpoints: [{ dnsName: "a.example" }] }, "a.example"],
    ["gateway.networking.k8s.io ListenerSet", { listeners: [{ hostname: "a.example" }] }, "a.example"],
  ];
  for (const [type, spec, hosts] of ways)
    test(`${type} for ${hosts}`, () => {
      const name = type.split(" ")[1];
      assert.deepEqual(said(null, object(type, spec)), [`high: ${name} it opens ${hosts} to the outside.`]);
      assert.deepEqual(kindsOf(object(type, spec), object(type, spec)), []);
      assert.deepEqual(kindsOf(object(type, spec), null), ["deletion"]);
    });
});

test("each kind gives the facts of what its controller does", () => {
  const expected: Readonly<Record<string, readonly string[]>> = {
    "security.istio.io AuthorizationPolicy": ["network-exposure"],
    "networking.istio.io EnvoyFilter": ["runs-code"],
    "crd.projectcalico.org GlobalNetworkPolicy": ["network-exposure"],
    "argoproj.io Application": ["runs-code"],
    "argoproj.io AppProject": ["rbac-change"],
    "helm.toolkit.fluxcd.io HelmRelease": ["runs-code"],
    "tekton.dev Pipeline": ["runs-code"],
    "operators.coreos.com Subscription": ["runs-code"],
    "karpenter.k8s.aws EC2NodeClass": ["runs-code"],
    "security.openshift.io SecurityContextConstraints": ["rbac-change"],
    "management.cattle.io GlobalRoleBinding": ["rbac-change"],
    "serving.knative.dev Service": ["network-exposure", "runs-code"],
    "external-secrets.io ExternalSecret": ["secret-change"],
    "cert-manager.io ClusterIssuer": ["certificate-approval"],
    "constraints.gatekeeper.sh K8sRequiredLabels": ["admission-webhook"],
    "apiextensions.crossplane.io CompositeResourceDefinition": ["api-extension"],
    "monitoring.coreos.com ServiceMonitor": [],
  };
  for (const [type, kinds] of Object.entries(expected)) assert.deepEqual(kindsOf(null, object(type)), kinds, type);
});

test("rights that are taken back are told as well, and data that goes with its object", () => {
  assert.deepEqual(kindsOf(object("argoproj.io AppProject"), null), ["deletion", "rbac-change"]);
  assert.deepEqual(kindsOf(object("postgresql.cnpg.io Cluster"), null), ["data-loss", "deletion"]);
});

test("a custom resource that is in no catalogue is named as such, and a kind of Kubernetes itself never is", () => {
  const widget = object("example.com Widget");
  const says = "Widget it is not classified: what the controller of Widget.example.com does with it is not known here.";
  assert.deepEqual(said(null, widget), [`medium: ${says}`]);
  assert.deepEqual(kindsOf(widget, null), ["deletion", "not-classified"]);
  assert.deepEqual(kindsOf(null, object("networking.istio.io Tomorrow")), ["not-classified"]);
  for (const type of ["apps ControllerRevision", "storage.k8s.io StorageClass", "coordination.k8s.io Lease"])
    assert.deepEqual(kindsOf(null, object(type)), [], type);
});

test("neither labels nor the number of replicas are news", () => {
  const rollout = (replicas: number, labels: object): Manifest => ({
    ...object("argoproj.io Rollout", { replicas, workloadRef: { name: "web" } }),
    metadata: { name: "it", labels },
  });
  assert.deepEqual(kindsOf(rollout(2, {}), rollout(3, { a: "b" })), []);
});

describe("pods that are written in a controller's own words are judged as pods", () => {
  const strong = { name: "a", image: `a${digest}`, securityContext: { privileged: true } };
  const node = { volumes: [{ name: "v", hostPath: { path: "/var/run" } }] };
  const pods: readonly (readonly [string, object, readonly string[]])[] = [
    ["argoproj.io Workflow", { templates: [{ name: "t", container: strong }] }, ["pod-privileged"]],
    ["argoproj.io Workflow", { templates: [{ name: "t", script: strong }], ...node }, ["host-path", "pod-privileged"]],
    ["argoproj.io CronWorkflow", { workflowSpec: { templates: [{ sidecars: [strong] }] } }, ["pod-privileged"]],
    [
      "argoproj.io Workflow",
      { templates: [{ steps: [[{ name: "s", inline: { container: strong } }]] }] },
      ["pod-privileged"],
    ],
    [
      "argoproj.io Workflow",
      { templates: [{ container: { image: "a" }, podSpecPatch: "hostPID: true" }] },
      ["host-namespace", "mutable-tag", "pod-privileged"],
    ],
    [
      "argoproj.io Workflow",
      { podSpecPatch: '{"containers":[{"securityContext":{"privileged":true}}]}' },
      ["pod-privileged"],
    ],
    ["tekton.dev Task", { steps: [{ ...strong, script: "make" }] }, ["pod-privileged"]],
    ["tekton.dev PipelineRun", { pipelineSpec: { tasks: [{ taskSpec: { steps: [strong] } }] } }, ["pod-privileged"]],
    ["opentelemetry.io OpenTelemetryCollector", { hostNetwork: true }, ["host-namespace", "pod-privileged"]],
    ["opentelemetry.io OpenTelemetryCollector", strong, ["pod-privileged"]],
    ["monitoring.coreos.com Prometheus", { serviceAccountName: "metrics" }, ["service-account-power"]],
    ["example.com Widget", { agent: { hostPID: true } }, ["host-namespace", "pod-privileged"]],
  ];
  for (const [type, spec, kinds] of pods)
    test(`${type} ${JSON.stringify(spec).slice(0, 60)}`, () => {
      const found = kindsOf(null, object(type, spec));
      assert.deepEqual(
        found.filter((kind) => !["runs-code", "not-classified"].includes(kind)),
        kinds.includes("pod-privileged") ? [...kinds, "privilege-gain"].sort() : kinds,
      );
      assert.ok(
        !kindsOf(object(type, { ...spec, other: 1 }), object(type, { ...spec, other: 2 })).includes("pod-privileged"),
      );
    });
});

describe("objects within a custom resource are judged as if they were created by themselves", () => {
  const rbac = { apiVersion: "rbac.authorization.k8s.io/v1", metadata: { name: "all" } };
  const binding = {
    ...rbac,
    kind: "ClusterRoleBinding",
    roleRef: { name: "cluster-admin" },
    subjects: [{ kind: "User", name: "sam" }],
  };
  const work = (...manifests: readonly object[]) =>
    object("work.open-cluster-management.io ManifestWork", { workload: { manifests } });

  test("rights that they give, once, and only when they are new", () => {
    assert.deepEqual(kindsOf(null, work(binding)), ["not-classified", "rbac-change", "rbac-escalation"]);
    assert.ok(
      said(null, work(binding)).some((one) => one.startsWith("high: Within ManifestWork it: ClusterRoleBinding all ")),
    );
    const another = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } };
    assert.deepEqual(kindsOf(work(binding), work(binding, another)), ["not-classified"]);
  });

  test("a reference to an object is none", () => {
    const spec = { targetRef: { apiVersion: "networking.k8s.io/v1", kind: "Ingress", name: "web" } };
    assert.deepEqual(kindsOf(null, object("flagger.app Canary", spec)), ["network-exposure"]);
    assert.deepEqual(kindsOf(null, object("keda.sh ScaledObject", spec)), []);
  });
});

test("the catalogue names each kind of a group once for each effect, and thirty controllers or more", () => {
  assert.ok(controllers.length >= 30);
  for (const { name, groups, kinds } of controllers) {
    assert.ok(groups.length > 0, name);
    for (const [effect, list] of Object.entries(kinds)) {
      const names = list.split(" ");
      assert.equal(new Set(names).size, names.length, `${name}: ${effect}`);
      assert.ok(
        names.every((one) => /^(?:\*|[A-Z][A-Za-z0-9]+)$/.test(one)),
        `${name}: ${list}`,
      );
      if (effect !== "nothing") continue;
      const others = Object.entries(kinds).flatMap(([other, told]) => (other === effect ? [] : told.split(" ")));
      assert.deepEqual(
        names.filter((one) => others.includes(one)),
        [],
        name,
      );
    }
  }
});

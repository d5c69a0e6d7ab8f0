// Tests that a typed kind resolves to one kind, or that the candidates are listed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { asClusterName } from "../../../src/core/ids.ts";
import { fullName, type Kind, kindTitle, typedName } from "../../../src/core/kube/kube.ts";
import { matchingKinds, withNamesakes } from "../../../src/integrations/kubernetes/match-kinds.ts";

const kind = (apiVersion: string, name: string, shortNames: readonly string[] = []): Kind => {
  const [group = "", version] = apiVersion.includes("/") ? apiVersion.split("/") : ["", apiVersion];
  const singular = name.toLowerCase();
  return {
    group,
    version: version ?? "",
    kind: name,
    singular,
    resource: `${singular}s`,
    shortNames,
    namespaced: true,
    verbs: [],
    subresources: [],
  };
};

const served = withNamesakes([
  kind("v1", "Service", ["svc"]),
  kind("v1", "Event", ["ev"]),
  kind("events.k8s.io/v1", "Event", ["ev"]),
  kind("v1", "Pod", ["po"]),
  kind("metrics.k8s.io/v1beta1", "Pod"),
  kind("apps/v1", "StatefulSet", ["sts"]),
  kind("gateway.networking.k8s.io/v1", "Gateway", ["gtw"]),
  kind("gateway.networking.k8s.io/v1beta1", "Gateway", ["gtw"]),
  kind("networking.istio.io/v1", "Gateway", ["gw"]),
  kind("serving.knative.dev/v1", "Service", ["ksvc"]),
  kind("one.example/v1", "Backup", ["bk"]),
  kind("two.example/v1", "Bucket", ["bk"]),
]);

const meant = (word: string) => matchingKinds(served, word).map((one) => `${one.group}/${one.version}`);

for (const [word, groups] of [
  ["gateway", ["gateway.networking.k8s.io/v1", "networking.istio.io/v1"]],
  ["Gateways", ["gateway.networking.k8s.io/v1", "networking.istio.io/v1"]],
  ["gw", ["networking.istio.io/v1"]],
  ["gateways.networking.istio.io", ["networking.istio.io/v1"]],
  ["gateway.v1beta1.gateway.networking.k8s.io", ["gateway.networking.k8s.io/v1beta1"]],
  ["bk", ["one.example/v1", "two.example/v1"]],
  ["service", ["/v1", "serving.knative.dev/v1"]],
  ["service.v1", ["/v1"]],
  ["services.v1.", ["/v1"]],
  ["service.serving.knative.dev", ["serving.knative.dev/v1"]],
  ["events", ["/v1"]],
  ["pods", ["/v1"]],
  ["gateway.example", []],
] as const)
  test(`${word} means ${groups.join(" and ") || "nothing"}`, () => assert.deepEqual(meant(word), groups));

test("only kinds whose name another group has as well are named with their group", () => {
  const titles = served.map(kindTitle);
  assert.deepEqual(titles.slice(0, 6), ["Service (v1)", "Event", "Event", "Pod", "Pod", "StatefulSet"]);
  assert.deepEqual(titles.slice(6), [
    ...["Gateway (gateway.networking.k8s.io)", "Gateway (gateway.networking.k8s.io)", "Gateway (networking.istio.io)"],
    ...["Service (serving.knative.dev)", "Backup", "Bucket"],
  ]);
});

test("locks keep the plain names of Kubernetes' own kinds, and what is typed means one object", () => {
  const of = (group: string, name: string) => {
    const found = served.find((one) => one.group === group && one.kind === name);
    assert.ok(found);
    return { cluster: asClusterName("production"), kind: found, namespace: "shop", name: "front" };
  };
  assert.equal(fullName(of("", "Service")), "production:shop/service/front");
  assert.equal(typedName(of("", "Service")), "production:shop/service.v1/front");
  for (const name of [fullName, typedName])
    assert.equal(name(of("networking.istio.io", "Gateway")), "production:shop/gateway.networking.istio.io/front");
  assert.equal(typedName(of("apps", "StatefulSet")), "production:shop/statefulset/front");
});

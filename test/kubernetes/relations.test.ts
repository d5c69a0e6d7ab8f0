// Tests that the forecast, a workload's freeze and a diagnosis read the same relations from an object.
import assert from "node:assert/strict";
import { test } from "node:test";
import { routeBackendRefs } from "../../src/diagnosis/custom/references.ts";
import { backendServices, isUsed } from "../../src/features/workload-freezes/references.ts";
import { podDependencies } from "../../src/kubernetes/relations/pod-dependencies.ts";
import { listReferences } from "../../src/kubernetes/relations/references.ts";
import { ingressServiceNames } from "../../src/kubernetes/relations/route-backends.ts";
import { listRouteEntries } from "../../src/kubernetes/relations/route-entries.ts";

const metadata = { name: "web", namespace: "shop" };

test("a Secret of any volume belongs to the pod", () => {
  const drivers = ["cephfs", "cinder", "flexVolume", "iscsi", "rbd", "scaleIO", "storageos"];
  for (const volume of [
    { secret: { secretName: "key" } },
    { projected: { sources: [{ secret: { name: "key" } }] } },
    { csi: { nodePublishSecretRef: { name: "key" } } },
    { azureFile: { secretName: "key" } },
    ...drivers.map((driver) => ({ [driver]: { secretRef: { name: "key" } } })),
  ]) {
    const pod = { metadata, spec: { volumes: [volume] } };
    const what = JSON.stringify(volume);
    assert.equal(listReferences(pod)[0]?.name, "key", what);
    assert.deepEqual(podDependencies(pod), [{ kind: "Secret", namespace: "shop", name: "key" }], what);
    assert.ok(isUsed({ spec: { template: pod } }, "secret", "key"), what);
  }
});

test("an action of the AWS Load Balancer Controller leads to the Services that it forwards to", () => {
  const annotations = {
    "alb.ingress.kubernetes.io/actions.split": '{"forwardConfig":{"targetGroups":[{"serviceName":"cart"}]}}',
    "alb.ingress.kubernetes.io/actions.redirect": '{"type":"redirect"}',
  };
  const paths = ["split", "redirect"].map((name) => ({
    path: `/${name}`,
    backend: { service: { name, port: { name: "use-annotation" } } },
  }));
  const ingress = { kind: "Ingress", metadata: { ...metadata, annotations }, spec: { rules: [{ http: { paths } }] } };

  assert.deepEqual([ingressServiceNames(ingress), backendServices(ingress)], [["cart"], ["cart"]]);
  assert.deepEqual(
    listRouteEntries(ingress).map(({ service }) => service),
    ["cart", null],
  );
});

test("a freeze holds every Service of its namespace that a route names, and a diagnosis follows those that answer", () => {
  const mirror = (name) => [{ type: "RequestMirror", requestMirror: { backendRef: { name } } }];
  const backendRefs = [{ name: "live" }, { name: "idle", weight: 0 }, { name: "far", namespace: "blog" }];
  const to = (host, weight) => ({ destination: { host }, weight });
  const shares = [to("live", 50), to("idle.shop.svc.cluster.local", 0), to("far.blog.svc.cluster.local", 40)];
  for (const route of [
    { kind: "GRPCRoute", metadata, spec: { rules: [{ backendRefs, filters: mirror("copy") }] } },
    {
      kind: "VirtualService",
      metadata,
      spec: { tcp: [{ route: [...shares, to("api.example.com", 10)] }], http: [{ mirror: { host: "copy" } }] },
    },
  ]) {
    assert.deepEqual(backendServices(route).toSorted(), ["copy", "idle", "live"], route.kind);
    assert.deepEqual(
      routeBackendRefs(route).map(({ namespace, name }) => `${namespace}/${name}`),
      ["shop/live", "blog/far"],
    );
  }
  assert.deepEqual(backendServices({ kind: "DestinationRule", metadata, spec: { host: "live" } }), ["live"]);
});

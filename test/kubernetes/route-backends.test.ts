// Tests which Services a route names, and which of them answer its requests.
import assert from "node:assert/strict";
import { test } from "node:test";
import { listRouteBackends } from "../../src/kubernetes/relations/route-backends.ts";

function answering(kind: string, spec: object): Record<string, boolean> {
  const backends = listRouteBackends({ kind, metadata: { namespace: "shop" }, spec });
  return Object.fromEntries(backends.map(({ name, answers }) => [name, answers]));
}

test("an Ingress leads to the Service of its default backend", () => {
  const defaultBackend = { service: { name: "web", port: { number: 80 } } };
  assert.deepEqual(answering("Ingress", { defaultBackend }), { web: true });
});

test("a destination of Istio without a weight answers only if it is alone", () => {
  const web = { destination: { host: "web" } };
  const canary = { destination: { host: "canary" }, weight: 100 };
  assert.deepEqual(answering("VirtualService", { http: [{ route: [web] }] }), { web: true });
  assert.deepEqual(answering("VirtualService", { http: [{ route: [web, canary] }] }), { web: false, canary: true });
});

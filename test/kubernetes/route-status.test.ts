// Tests reading an HTTPRoute's status as different gateways write it.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../src/core/json/json.ts";
import { checkRouteAccepted, checkRouteConfirms } from "../../src/kubernetes/route-status.ts";

const report = (parentRef: JsonObject, generation: number | null, status = "True"): JsonObject => ({
  parentRef,
  conditions: ["Accepted", "ResolvedRefs"].map((type) => ({
    type,
    status,
    reason: "NoMatchingParent",
    ...(generation === null ? {} : { observedGeneration: generation }),
  })),
});
const route = (parentRefs: readonly JsonObject[], ...parents: readonly JsonObject[]): JsonObject => ({
  kind: "HTTPRoute",
  metadata: { namespace: "shop", generation: 3 },
  spec: { parentRefs },
  status: { parents },
});
const edge = { name: "edge" };
const [http, https] = [
  { ...edge, sectionName: "http" },
  { ...edge, sectionName: "https" },
];

test("only the reports on the parents that the route names count", () => {
  for (const one of [
    route([edge], report({ name: "retired" }, 1, "False"), report(edge, 3)),
    route([edge], report({ ...edge, kind: "Gateway", namespace: "shop" }, 3)),
    route([https], report(http, 2, "False"), report(https, 3)),
    route([https], report(edge, 3)),
    route([edge], report(edge, 1, "False"), report(edge, 3)),
    route([edge], report(edge, 3), { parentRef: edge, conditions: [{ type: "PolicyAffected", status: "True" }] }),
  ])
    assert.equal(checkRouteAccepted(one), null, JSON.stringify(one));
  for (const one of [
    route([edge], report({ name: "retired" }, 3)),
    route([edge], report({ ...edge, namespace: "infra" }, 3)),
    route([http, https], report(http, 3)),
  ])
    assert.match(checkRouteAccepted(one) ?? "", /edge has not accepted/, JSON.stringify(one));
});

test("a gateway that is only behind may still confirm, and the others will not", () => {
  const behind = route([edge], report(edge, 2));
  assert.match(checkRouteAccepted(behind) ?? "", /not confirmed the current weights/);
  assert.equal(checkRouteConfirms(behind), null);
  const service = { group: "", kind: "Service", name: "cart", port: 80 };
  for (const [one, says] of [
    [route([service], report({ ...service, group: "core" }, null)), /Service cart .* no observedGeneration/],
    [route([edge], report(edge, 0)), /no observedGeneration/],
    [route([edge], report(edge, 3, "False")), /rejects the route \(NoMatchingParent\)/],
    [route([edge, { name: "inner" }], report(edge, 2)), /inner has not accepted/],
    [route([]), /names no gateway/],
  ] as const)
    assert.match(checkRouteConfirms(one) ?? "", says);
});

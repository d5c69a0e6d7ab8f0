// Tests which annotations count as exposure, and what a changed route says that it opens.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decidePolicy } from "../../../src/approvals/policy/policy.ts";
import { riskFactsOf } from "../../../src/approvals/risks/risks.ts";
import type { RiskFact } from "../../../src/core/policy/risk.ts";
import { planDigest } from "../../../src/dispatch/plan/plan-digest.ts";
import { riskFields } from "../../../src/dispatch/plan/risk-kinds.ts";
import { makeQuestion } from "../make.ts";
import { loadRules, outcome, twoApprovals } from "../yaml-policy.ts";
import { change, type Manifest } from "./make.ts";

function risksOf(before: Manifest | null, after: Manifest): readonly RiskFact[] {
  const made = change(before, after);
  const kind = after.kind === "Ingress" ? { ...made.object.kind, resource: "ingresses" } : made.object.kind;
  return riskFactsOf([{ ...made, object: { ...made.object, kind } }]).filter(({ kind }) => kind === "network-exposure");
}

const said = (before: Manifest | null, after: Manifest) => risksOf(before, after).map((r) => `${r.level}: ${r.says}`);
const annotated = (object: Manifest, annotations: object): Manifest => ({ ...object, metadata: { annotations } });
const digestOf = (risks: readonly RiskFact[]) =>
  planDigest({ verb: "apply", schema: 1, changes: [], goals: [], risks, followUp: null }, "key", new Map());

/** Each route is `HOST/PATH SERVICE`. */
function ingress(routes: readonly string[], more: object = {}): Manifest {
  const rules = routes.map((route) => {
    const [, host, path, name] = /^([^/]*)(\S+) (\S+)$/.exec(route) ?? [];
    const backend = { service: { name, port: { number: 80 } } };
    return { host, http: { paths: [{ path, pathType: "Prefix", backend }] } };
  });
  return { apiVersion: "networking.k8s.io/v1", kind: "Ingress", spec: { rules, ...more } };
}

const service = (spec: object): Manifest => ({ apiVersion: "v1", kind: "Service", spec });
const wiki = ingress(["wiki.example/read pages", "wiki.example/edit editor"]);
const proxy = (spec: object): Manifest => ({ apiVersion: "projectcontour.io/v1", kind: "HTTPProxy", spec });
const wikiProxy = proxy({ virtualhost: { fqdn: "wiki.example" } });
const login = { "auth.example/url": "https://user:hunter2@login.example" };

const entrances: readonly Manifest[] = [
  wiki,
  wikiProxy,
  service({ type: "LoadBalancer" }),
  service({ type: "NodePort" }),
  service({ externalIPs: ["192.0.2.1"] }),
  { apiVersion: "gateway.networking.k8s.io/v1", kind: "Gateway", spec: {} },
  { apiVersion: "route.openshift.io/v1", kind: "Route", spec: {} },
];

test("Guarantee (kubernetes): An annotation of an Ingress, a route or an exposed Service is exposure unless it is known to be harmless", () => {
  for (const plain of entrances) {
    const start = `high: Who can reach ${plain.kind} it may change: this`;
    const guarded = annotated(plain, login);

    assert.deepEqual(said(guarded, plain), [`${start} removes auth.example/url.`]);
    assert.deepEqual(said(plain, guarded), [`${start} sets auth.example/url.`]);
    assert.deepEqual(said(guarded, annotated(plain, { "auth.example/url": "" })), [`${start} sets auth.example/url.`]);
    assert.deepEqual(
      said(guarded, annotated(plain, { ...login, owner: "docs", "meta.helm.sh/release-name": "a" })),
      [],
    );
  }

  const inside = service({ type: "ClusterIP" });
  assert.deepEqual(said(annotated(inside, login), inside), []);
});

test("the risk of an annotation changes no digest, and matches no more lenient rule", () => {
  const risks = risksOf(annotated(wiki, login), wiki);
  assert.equal(digestOf(risks), digestOf([]));

  const moved = proxy({ virtualhost: { fqdn: "docs.example" } });
  assert.equal(digestOf(risksOf(annotated(wikiProxy, login), moved)), digestOf(risksOf(wikiProxy, moved)));

  const decide = (...rules: readonly string[]) =>
    outcome(decidePolicy(loadRules(rules).policy, makeQuestion({ verb: "apply", ...riskFields(risks) })));
  const network = "name: network, when: { actions: change, risks: network-exposure }";
  assert.equal(decide(twoApprovals, `{ ${network}, allow: true, replaces: production }`), "2 of platform");
  assert.equal(decide(twoApprovals, `{ ${network}, deny: No. }`), "network");
});

test("an Ingress says what it newly opens, and not what was open", () => {
  const read = "wiki.example/read pages";
  for (const [after, expected] of [
    [ingress([read, "wiki.example/find search"]), "high: Ingress it opens wiki.example/find to the outside."],
    [ingress([read, "blog.example/ blog"]), "high: Ingress it opens blog.example to the outside."],
    [ingress([read, "wiki.example/ editor"]), "high: Ingress it opens wiki.example/ to the outside."],
    [ingress([read, "/status pages"]), "high: Ingress it opens /status to the outside."],
    [ingress([read, "wiki.example/edit admin"]), "high: Ingress it routes wiki.example/edit to Service admin."],
    [ingress([read], { defaultBackend: {} }), "high: Ingress it opens every host to the outside."],
    [
      ingress([read], { ingressClassName: "public" }),
      "high: Ingress it changes how requests for wiki.example are handled.",
    ],
    [ingress([read]), "medium: Ingress it changes its paths, and opens none."],
    [ingress([read, "wiki.example/read/old pages"]), "medium: Ingress it changes its paths, and opens none."],
  ] as const)
    assert.deepEqual(said(wiki, after), [expected]);

  assert.deepEqual(said(null, wiki), ["high: Ingress it opens wiki.example to the outside."]);
});

test("a path that a narrower rule kept from a Service is new to that Service", () => {
  const blocked = ingress(["wiki.example/ pages", "wiki.example/admin blocker"]);
  assert.deepEqual(said(blocked, ingress(["wiki.example/ pages", "wiki.example/admin pages"])), [
    "high: Ingress it routes wiki.example/admin to Service pages.",
  ]);
  assert.deepEqual(said(blocked, ingress(["wiki.example/ pages"])), [
    "high: Ingress it routes wiki.example/admin to Service pages.",
  ]);
});

test("a custom route does not open its host again", () => {
  assert.deepEqual(said(wikiProxy, proxy({ virtualhost: { fqdn: "wiki.example" }, routes: [] })), [
    "high: HTTPProxy it changes how requests for wiki.example are handled.",
  ]);
});

test("an embedded Ingress that loses a path keeps its risk in the digest", () => {
  const holder = (manifest: Manifest): Manifest => ({ apiVersion: "example.com/v1", kind: "Box", spec: { manifest } });
  assert.notEqual(digestOf(risksOf(holder(wiki), holder(ingress(["wiki.example/read pages"])))), digestOf([]));
});

test("a load balancer says whom it would admit, and whom it admits now", () => {
  const balancer = (...loadBalancerSourceRanges) => service({ type: "LoadBalancer", loadBalancerSourceRanges });
  const [opened] = said(balancer("192.0.2.0/24"), balancer());
  assert.match(opened, /would admit every address, now 192\.0\.2\.0\/24\.$/);

  const [narrowed] = said(balancer("192.0.2.0/24"), balancer("192.0.2.8/32"));
  assert.match(narrowed, /would admit 192\.0\.2\.8\/32, now 192\.0\.2\.0\/24\.$/);
});

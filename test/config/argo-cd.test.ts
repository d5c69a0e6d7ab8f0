// Tests a cluster's `argoCd` key, and the cluster that it gives for an Application's destination.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkPolicy } from "../../src/approvals/lint/check.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";
import { destinationCluster } from "../../src/core/kube/argo-destination.ts";

const load = ({ hub = "", eu = "", us = "" }) =>
  loadConfig(
    `
clusters:
  - { name: management, environment: tools, ${hub && `argoCd: [${hub}]`} }
  - { name: eu, environment: production, ${eu && `argoCd: [${eu}]`} }
  - { name: us, environment: production, ${us && `argoCd: [${us}]`} }
channels: { approvals: "#a", audit: "#b" }
policy: { rules: [{ name: reads, when: { actions: read }, allow: true }] }
audit: { checkpoints: /mnt/checkpoints }
`,
    "countersign.yaml",
    { verbs: [], check: checkPolicy },
  );

test("a destination is matched by its name or by any spelling of its address, in its own hub and Argo CD only", () => {
  const config = load({
    hub: "{ hub: management, server: 'https://hub.example.com', name: tools }",
    eu: "{ hub: management, server: 'https://EU.example.com:443/k8s/c-1/' }, { hub: management, namespace: a, name: prod }",
    us: "{ hub: management, namespace: b, name: prod }",
  });
  assert.ok(!isConfigErrors(config));
  const find = (destination: Record<string, string>, { hub = "management", namespace = "a", status = {} } = {}) =>
    destinationCluster(config.clusters, hub, { metadata: { namespace }, spec: { destination }, status });
  assert.equal(find({ server: "https://eu.example.com/k8s/c-1" }), "eu");
  assert.equal(find({ server: "https://eu.example.com/k8s/c-2" }), null);
  assert.equal(find({ server: "https://eu.example.com:6443/k8s/c-1" }), null);
  assert.equal(find({ name: "prod" }), "eu");
  assert.equal(find({ name: "prod" }, { namespace: "b" }), "us");
  assert.equal(find({ name: "prod" }, { namespace: "a", status: { controllerNamespace: "b" } }), "us");
  assert.equal(find({ name: "prod" }, { namespace: "c" }), null);
  assert.equal(find({ name: "prod" }, { hub: "us" }), null);
  assert.equal(find({ name: "prod", server: "https://other.example.com" }), null);
  assert.equal(find({}), null);
  for (const own of [{ name: "tools" }, { server: "https://hub.example.com/" }, { name: "in-cluster" }])
    assert.equal(find(own), "management");
});

test("Guarantee (policy): Which cluster an Argo CD destination stands for needs approval", () => {
  const [without, given] = [load({}), load({ eu: "{ hub: management, name: eu }" })];
  assert.ok(!isConfigErrors(without) && !isConfigErrors(given));
  assert.notEqual(given.policy.digest, without.policy.digest);
});

test("an unknown hub, a destination of two clusters and an address with a password are refused with their place", () => {
  const errors = (entries: Parameters<typeof load>[0]) => {
    const config = load(entries);
    return isConfigErrors(config) ? config.errors.map(({ path, message }) => `${path}: ${message}`).join("\n") : "";
  };
  assert.match(errors({ eu: "{ hub: managment, name: eu }" }), /argoCd.*hub: There is no cluster .*management/);
  assert.match(errors({ eu: "{ hub: management }" }), /Write server, name or both/);
  assert.match(errors({ eu: "{ hub: management, server: 'eu.example.com:6443' }" }), /with https:\/\//);
  assert.match(errors({ eu: "{ hub: management, server: 'https://a:b@eu.example.com' }" }), /without a user/);
  assert.match(errors({ eu: "{ hub: management, name: in-cluster }" }), /name already stands for .*management/);
  assert.match(
    errors({
      eu: "{ hub: management, server: 'https://eu.example.com' }",
      us: "{ hub: management, namespace: a, server: 'https://EU.example.com:443/' }",
    }),
    /server already stands for the cluster “eu”/,
  );
  assert.equal(errors({ eu: "{ hub: management, name: prod }", us: "{ hub: eu, name: prod }" }), "");
});

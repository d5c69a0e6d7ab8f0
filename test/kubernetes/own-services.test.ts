// Tests which Services count as a workload's own, and which pods as their endpoints.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isSpare, isSurelyOf, looksMeantFor } from "../../src/kubernetes/network/own-services.ts";
import { findServing } from "../../src/kubernetes/network/serving.ts";

const template = { metadata: { labels: { app: "ledger", component: "api" } } };
const service = (name: string, spec: object, labels = {}) => ({ metadata: { name, labels }, spec });

test("a Service belongs to a workload by its selector, its name, its labels or a typo", () => {
  const belongs = (one) => isSurelyOf(one, "ledger", template) || looksMeantFor(one, template);
  for (const [why, one, expected] of [
    ["selector", service("books", { selector: { app: "ledger" } }), true],
    ["name", service("ledger", { selector: { role: "other" } }), true],
    ["labels", service("books", { selector: { role: "other" } }, { app: "ledger" }), true],
    ["typo", service("books", { selector: { app: "ledgr" } }), true],
    ["wrong key", service("books", { selector: { name: "ledger" } }), true],
    ["another part", service("books", { selector: { role: "db" } }, { app: "ledger", component: "db" }), false],
    ["another app", service("books", { selector: { app: "search" } }), false],
    ["no selector", service("ledger", {}, { app: "ledger" }), false],
    ["alias", service("ledger", { type: "ExternalName", selector: { app: "old" } }), false],
  ] as const)
    assert.equal(belongs(one), expected, why);
});

test("an idle Service is spare only beside one of its type and port, and never if it has the workload's name", () => {
  const ports = [{ port: 80 }];
  const live = service("ledger-blue", { ports });
  assert.equal(isSpare(service("ledger-green", { ports }), [live], "ledger"), true);
  assert.equal(isSpare(service("ledger", { ports }), [live], "ledger"), false);
  assert.equal(isSpare(service("ledger-admin", { ports: [{ port: 81 }] }), [live], "ledger"), false);
  assert.equal(isSpare(service("books", { ports }), [service("peers", { ports, clusterIP: "None" })], "ledger"), false);
});

test("an endpoint is a ready pod that is not ending, unless the Service publishes the unready", () => {
  const pod = (status: string, metadata = {}) => ({ metadata, status: { conditions: [{ type: "Ready", status }] } });
  const pods = [pod("True"), pod("False"), pod("True", { deletionTimestamp: "2027-01-01T00:00:00Z" })];
  assert.equal(findServing({ spec: { ports: [{ port: 80 }] } }, pods).pods.length, 1);
  assert.equal(findServing({ spec: { publishNotReadyAddresses: true } }, pods).pods.length, 2);
});

// Tests that a plan promises an undo only if the bot has the content and the cluster would take it.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { JsonObject } from "../../src/core/json/json.ts";
import type { ObjectRef } from "../../src/core/kube/kube.ts";
import type { Plan, Undo } from "../../src/core/records/plan.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { limitUndo } from "../../src/dispatch/plan/limit-undo.ts";
import { judgeReversal } from "../../src/kubernetes/reversal.ts";
import { openVerbHarness } from "./harness.ts";

const named = (kind: string, name: string, rest: JsonObject = {}) => ({
  apiVersion: "v1",
  kind,
  metadata: { name, namespace: "shop" },
  ...rest,
});
const secret = (word: string) => named("Secret", "vault", { type: "Opaque", data: { word: btoa(word) } });
const flags = (rest: JsonObject) => named("ConfigMap", "flags", { data: { colour: "red" }, ...rest });
const claim = named("PersistentVolumeClaim", "ledger", {
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
});

const harness = await openVerbHarness({}, [
  secret("open-sesame"),
  flags({}),
  claim,
  named("ConfigMap", "login", { data: { DB_PASSWORD: "k8Tq2xVb9mWz4Lr7" } }),
  named("ConfigMap", "copy", { data: { word: "open-sesame" } }),
  named("Pod", "lonely", { spec: { containers: [{ name: "app", image: "app:v1" }] } }),
]);
after(() => harness.close());

async function planned(line: string, ...documents: readonly object[]): Promise<Plan> {
  const manifest = documents.map((one) => JSON.stringify(one)).join("\n---\n");
  const plan = await harness.plan(line, manifest === "" ? undefined : manifest);
  return isRefusal(plan) ? assert.fail(`${line}: ${plan.message}`) : plan;
}

const wordsOf = (undo: Undo): string => (undo.kind === "command" ? `command: ${undo.says}` : undo.because);
const apply = (...documents: readonly object[]) => planned("apply --conflicts take", ...documents);

test("apply promises an undo only where it has the old values and the cluster takes them", async () => {
  const plain = await apply(flags({ data: { colour: "blue" } }));
  assert.equal(wordsOf(plain.undo), "one request takes this change of release shop-flags back.");
  assert.equal(plain.applied.hasUndo, true);

  const stale = { apiVersion: "v1", kind: "ConfigMap", name: "gone", uid: "0b1c2d3e-0000-4000-8000-000000000000" };
  for (const [document, expected] of [
    [secret("another-word"), /^not possible\. Secret vault stays, as the bot keeps no old values of a Secret/],
    [flags({ immutable: true }), /^not possible\..*ConfigMap flags stays immutable/],
    [flags({ metadata: { name: "flags", namespace: "shop", ownerReferences: [stale] } }), /^not possible\./],
  ] as const) {
    const { undo, applied } = await apply(document);
    assert.match(wordsOf(undo), expected);
    assert.equal(applied.hasUndo, false);
  }
});

test("apply says which part of a manifest has no undo, and counts a copy of a Secret's value as hidden", async () => {
  const copy = named("ConfigMap", "copy", { data: { word: "new" } });
  const { undo } = await apply(secret("another-word"), copy, flags({ data: { colour: "blue" } }));
  assert.match(wordsOf(undo), /It leaves Secret vault and ConfigMap copy\./);
});

test("patch offers no reverse patch that the cluster would refuse, or that would lack a value", async () => {
  for (const [line, expected] of [
    [`patch shop/configmap/flags -p '{"data":{"colour":"blue"}}'`, "command: Patch it back"],
    [`patch shop/configmap/flags -p '{"immutable":true}'`, "not possible, ConfigMap flags stays immutable."],
    [`patch shop/secret/vault -p '{"immutable":true}'`, "not possible, Secret vault stays immutable."],
    [`patch shop/secret/vault -p '{"metadata":{"labels":{"a":"b"}}}'`, "command: Patch it back"],
    [
      `patch shop/configmap/login -p '{"data":{"DB_PASSWORD":null}}'`,
      "not possible, the bot can't restore hidden values.",
    ],
    [
      `patch shop/service/checkout -p '{"spec":{"type":"NodePort"}}'`,
      "command: Patch it back, if the cluster accepts that",
    ],
  ] as const)
    assert.equal(wordsOf((await planned(line)).undo), expected, line);
});

test("delete names a manifest only where that brings the object back, and says what follows a pod", async () => {
  for (const [line, expected] of [
    ["delete shop/configmap/flags", /^apply the object's manifest again\.$/],
    ["delete shop/configmap/login", /^not possible\. The bot can't restore hidden values\.$/],
    ["delete shop/secret/vault", /^not possible\. The bot can't restore a Secret's values\.$/],
    ["delete shop/persistentvolumeclaim/ledger", /^not possible\. A new claim does not get the old one's data\./],
    ["delete node/node-1", /^not possible\. A node registers again only when its kubelet restarts/],
    ["delete namespace/shop", /^not possible\. .*no copy of what is in a namespace\. .*data of the deleted claims\.$/],
    ["delete shop/service/checkout", /^apply the object's manifest again\. A new Service may get other addresses\.$/],
    ["delete shop/deployment/payments", /^apply the object's manifest again\.$/],
    ["delete shop/pod/lonely", /^not possible\. Nothing replaces a pod that has no controller\.$/],
    ["delete shop/pod/cart-0", /^not possible\. The StatefulSet starts a new pod of the same name/],
  ] as const) {
    const { undo, notes } = await planned(line);
    assert.match(wordsOf(undo), expected, line);
    assert.doesNotMatch(notes.join(), /owns? are deleted too/, line);
  }
});

const refTo = (resource: string, kind: string): ObjectRef => {
  const [plural = "", ...group] = resource.split(".");
  const singular = kind.toLowerCase();
  return {
    cluster: "production",
    namespace: "shop",
    name: "x",
    uid: "",
    kind: { kind, singular, resource: plural, group: group.join(".") },
  } as ObjectRef;
};
const size = (storage: string) => ({ resources: { requests: { storage } } });
const stored = (...names: readonly string[]) => ({
  versions: names.map((name, index) => ({ name, storage: index === 0 })),
});

test("a field that changes in one direction is refused, and one that is not known is in doubt", () => {
  for (const [resource, before, next, expected] of [
    ["persistentvolumeclaims", size("1Gi"), size("2Gi"), "refused"],
    ["persistentvolumeclaims", {}, { storageClassName: "fast" }, "refused"],
    ["persistentvolumeclaims", {}, { volumeAttributesClassName: "gold" }, "unknown"],
    ["persistentvolumes", {}, { nodeAffinity: {} }, "refused"],
    ["nodes", {}, { providerID: "cloud://1" }, "refused"],
    ["nodes", {}, { unschedulable: true }, "accepted"],
    ["pods", {}, { tolerations: [{ key: "a" }] }, "refused"],
    ["pods", { schedulingGates: [{ name: "a" }] }, {}, "refused"],
    ["pods", { activeDeadlineSeconds: 60 }, { activeDeadlineSeconds: 30 }, "refused"],
    ["customresourcedefinitions.apiextensions.k8s.io", stored("v1"), stored("v2", "v1"), "refused"],
    ["deployments.apps", { replicas: 1 }, { replicas: 2 }, "accepted"],
    ["databases.example.com", { version: 16 }, { version: 17 }, "unknown"],
    ["databases.example.com", { version: 16 }, { version: 16 }, "accepted"],
  ] as const) {
    const update = { object: refTo(resource, "Thing"), before: { spec: before }, after: { spec: next } };
    assert.equal(judgeReversal(update).kind, expected, `${resource} ${JSON.stringify(next)}`);
  }
});

test("the undo by Helm or Git has the same limits, and so has one after which the cluster deletes", () => {
  const undo = { kind: "command", invocation: { verb: "helm rollback", args: {} }, says: "Go back" };
  const claimRef = refTo("persistentvolumeclaims", "PersistentVolumeClaim");
  const grown = { object: claimRef, operation: "update", before: { spec: size("1Gi") }, after: { spec: size("2Gi") } };
  const dropped = { object: claimRef, operation: "delete", before: {}, after: null };
  const limited = (changes: readonly object[], deleted: readonly object[] = []): string => {
    const affects = { written: deleted.map((place) => ({ operation: "delete", name: "y", ...place })) };
    return wordsOf(limitUndo({ undo, changes, affects } as unknown as Plan).undo);
  };

  for (const kind of ["release", "commit"]) {
    assert.equal(limited([{ kind, objects: [grown] }]), "not possible, a volume can't shrink.");
    assert.equal(limited([{ kind, objects: [dropped] }]), "command: Go back. That restores no data");
  }
  assert.equal(limited([{ kind: "commit", objects: [], waiting: { objects: [grown] } }]), "command: Go back");
  assert.equal(limited([], [{ resource: "persistentvolumeclaims" }]), "command: Go back. That restores no data");
  assert.match(limited([], [{ resource: "configmaps" }]), /restores nothing that the cluster deletes$/);
  assert.equal(limited([], [{ resource: "pods", isTransient: true }]), "command: Go back");
});

// Tests whom the Secret reader serves, and what it keeps from verbs and people.

import assert from "node:assert/strict";
import { test } from "node:test";
import { accountPerson } from "../../../src/core/account.ts";
import type { Helm, RevisionHead } from "../../../src/core/ports/helm.ts";
import { refuse } from "../../../src/core/refusal.ts";
import {
  chooseReader,
  type ReaderAccess,
  readSecrets,
  withReaderHint,
} from "../../../src/integrations/kubernetes/secret-reader/access.ts";
import { secretReaderUse } from "../../../src/integrations/kubernetes/secret-reader/cluster.ts";
import { helmWithReader } from "../../../src/integrations/kubernetes/secret-reader/helm.ts";
import { checkNoTemplate, hideValues } from "../../../src/integrations/kubernetes/secret-reader/values.ts";

const lacking = (...resources: readonly string[]): ReaderAccess => ({
  cluster: "prod",
  namespaces: ["shop", "tools"],
  reviews: { known: () => null, allowed: async ({ resource }) => !resources.includes(resource) },
  botUser: async () => "system:serviceaccount:tools:bot",
});
const viewer = lacking("secrets");

test("the account reads only for a person who lacks the right, and may list every kind of workload", async () => {
  assert.equal(await chooseReader(viewer, "shop"), "account");
  assert.equal(await chooseReader(lacking(), "shop"), "person");
  for (const namespace of ["web", null]) assert.equal(await chooseReader(viewer, namespace), "person");
  for (const kind of ["pods", "deployments", "statefulsets", "daemonsets"])
    assert.equal(await chooseReader(lacking("secrets", kind), "shop"), "person");
});

test("it reads neither in the bot's namespace, nor while that or the person's rights are unknown", async () => {
  assert.partialDeepStrictEqual(await chooseReader(viewer, "tools"), { code: "cluster-forbids" });
  const reviews = { known: () => null, allowed: async () => refuse("cluster-unreachable", "No answer.", "Try again.") };
  for (const unknown of [{ botUser: async () => "" }, { reviews }])
    assert.partialDeepStrictEqual(await chooseReader({ ...viewer, ...unknown }, "shop"), {
      code: "cluster-unreachable",
    });
});

test("a right that the account lacks is not blamed on the person", async () => {
  const answer = await readSecrets(viewer, "shop", async () => refuse("cluster-forbids", "Forbidden.", "Ask for it."));
  assert.match(JSON.stringify(answer), /as the Secret reader.*countersign rbac/);
});

test("it serves no account of the bot, and no verb that is not listed", () => {
  const account = accountPerson({ name: "reports", title: "Reports", user: "reports", groups: [] }, "UTC");
  const { runsAs: _, ...person } = account;
  const caller = { kind: "person", person, role: null, verb: "helm list" } as const;
  assert.equal(secretReaderUse(caller), "state");
  for (const other of [
    { person: account },
    { verb: "helm values" },
    ...["apply", "patch", "delete"].map((role) => ({ role })),
  ])
    assert.equal(secretReaderUse({ ...caller, ...other }), undefined);
});

test("a read verb gets only the names of a release's objects", async () => {
  const values = { motto: "lighthouse" };
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "site", labels: values }, data: values };
  const content = { values, defaults: values, notes: values.motto, objects: [object], hooks: [{ object }] };
  const helm = { content: async () => content } as unknown as Helm;
  const head = { namespace: "shop" } as RevisionHead;
  const text = JSON.stringify(await helmWithReader({ person: helm, account: helm }, viewer, "state").content(head));
  assert.match(text, /"site"/);
  assert.doesNotMatch(text, /lighthouse/);
});

test("a new template is refused, but not JSON or a stored template", () => {
  const isRefused = (key: string, value: string) =>
    checkNoTemplate({ config: { host: "{{ .Release.Name }}" } }, [{ path: [key], value, isInteger: false }]) !== null;
  assert.ok(isRefused("host", "{{ .Values.motto }}") && isRefused("host", "a{") && isRefused("{{ . }}", "a"));
  assert.ok(!isRefused("host", '{"a":{"b":1}}') && !isRefused("host", "{{ .Release.Name }}"));
});

test("an error quotes no stored value, whole, in part or escaped", () => {
  const release = { name: "web", config: { name: "web", list: [{ pin: 4711 }], motto: "Grüne\nlighthouse keeper" } };
  assert.equal(hideValues(String.raw`web: bad "GRÜNE\nlighthouse", 4711`, [release]), 'web: bad "*** ***", ***');
});

test("the Secret reader is suggested only where it would help", () => {
  const forbidden = refuse("cluster-forbids", "Forbidden.", "Ask for it.");
  const unreachable = refuse("cluster-unreachable", "No answer.", "Try again.");

  assert.match(withReaderHint(viewer, "web", forbidden).hint, /can add web to clusters\[\]\.secretReader/);
  assert.deepEqual(withReaderHint(viewer, "countersign", forbidden), forbidden);
  for (const refusal of [unreachable, { ...forbidden, byOthers: true }])
    assert.deepEqual(withReaderHint(viewer, "web", refusal), refusal);
});

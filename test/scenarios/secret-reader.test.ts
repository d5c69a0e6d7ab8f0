// Tests the Secret reader with the whole bot, for people who have only `view` and the rights that `rbac` prints.

import assert from "node:assert/strict";
import { test } from "node:test";
import { tlsSecret } from "../../demo/secrets/controllers.ts";
import { verbs } from "../../src/commands/index.ts";
import { messageText, oneApproval, requestAndComplete, sendCommand } from "../support/chat.ts";
import { installRelease, storedRelease, useFakeHelm, webChart } from "../support/helm-release.ts";
import { grantPrinted, linkedPeople, linkOf, startLinkedTestEnv, viewBinding, withMapping } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { withHelmRule, withRule, withSecretReader } from "../support/secret-reader.ts";
import { ana, ben, startTestEnv, type TestEnv } from "../support/test-env.ts";

const [password, plainValue] = ["plum-Orchard-71", "lighthouse"];

function seed(env: TestEnv, namespace: string): void {
  const { objects } = env.cluster;
  if (namespace !== "shop") objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  const chart = webChart(`${namespace}-site`, { namespace });
  const login = { apiVersion: "v1", kind: "Secret", metadata: { name: "login" }, data: { word: btoa(password) } };
  installRelease(env, { ...chart, objects: [...chart.objects.slice(0, 1), login], values: { motto: plainValue } });
  objects.put(tlsSecret({ name: `${namespace}-tls`, namespace }, [`${namespace}.example`], Date.now()));
}

const stateReads = (namespace: string): readonly string[] => [
  `helm list -n ${namespace}`,
  `helm history ${namespace}-site -n ${namespace}`,
  `helm status ${namespace}-site -n ${namespace}`,
  `certificates -n ${namespace}`,
  `certificates ${namespace}/secret/${namespace}-tls`,
  `secrets -n ${namespace}`,
  `secrets ${namespace}/secret/login`,
];

test("without the setting, nobody reads Secrets for a person, and the refusal names the setting", async (t) => {
  const env = await startLinkedTestEnv(t);
  seed(env, "shop");
  await env.startBot({ pace: noRateLimit });
  for (const line of [...stateReads("shop"), "helm rollback shop-site -n shop"])
    assert.match(await sendCommand(env, ana, line), /can add shop to clusters\[\]\.secretReader\.namespaces/, line);
});

test("Guarantee (secrets): the Secret reader gives people who may read a listed namespace's workloads its state and Helm's plans, and no values", async (t) => {
  useFakeHelm(t);
  const denial =
    "{ name: no-vault, when: { groups: payments-leads, verbs: [get, describe], kinds: secret, namespaces: vault }, deny: No. }";
  const config = (text: string) => withSecretReader(withHelmRule(oneApproval(text)), ["shop", "closed", "vault"]);
  const env = await startTestEnv(t, { config: (text) => withRule(withMapping(config(text)), denial) });
  for (const namespace of ["shop", "closed", "vault", "unlisted"]) seed(env, namespace);
  for (const namespace of ["shop", "vault", "unlisted"])
    env.cluster.objects.put(viewBinding("oidc:readers", namespace));
  await grantPrinted(env.cluster, env.configFile, ["--namespaces", "shop", "--kinds", "deployments.apps"]);
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["readers"])],
    [ben, linkOf("ben@acme.example", ["readers"])],
  ]);
  await env.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit });
  const say = (line: string) => sendCommand(env, ana, line);

  await t.test("it shows the state of releases, certificates and Secrets", async () => {
    const expected = [
      /shop-site/,
      /deployed shop-site-1/,
      /Deployment shop-site/,
      /shop\.example/,
      /shop\.example/,
      /secret\/login/,
      /no pod mounts/,
    ];
    for (const [index, line] of stateReads("shop").entries()) assert.match(await say(line), expected[index] ?? /^$/);
    assert.match(await say("helm status shop-site"), /in shop on \S+ is deployed/);
  });

  await t.test("a list of all namespaces has only those that it serves, and says so", async () => {
    const answers = [await say("helm list -A"), await say("certificates"), await say("secrets")];
    assert.match(answers[0] ?? "", /releases in shop(,| and) vault on .*Other namespaces were not searched/s);
    for (const answer of answers) {
      assert.match(answer, /shop-(site|tls)/);
      assert.doesNotMatch(answer, /closed|unlisted/);
    }
  });

  await t.test("it serves nobody who may not list the workloads", async () => {
    for (const line of stateReads("closed"))
      assert.match(await say(line), /role view there|no permission|no namespace/i, line);
  });

  await t.test("it reads only in listed namespaces", async () => {
    for (const line of stateReads("unlisted")) assert.match(await say(line), /can add unlisted to/, line);
    assert.match(await say("helm rollback shop-site"), /not in default, add -n NAMESPACE/);
  });

  await t.test("the policy's denials hold", async () => {
    for (const line of stateReads("vault")) assert.match(await sendCommand(env, ben, line), /no-vault/, line);
    for (const line of ["helm list -A", "certificates", "secrets"])
      assert.doesNotMatch(await sendCommand(env, ben, line), /vault-(site|tls)/);
  });

  await t.test("every other Helm read, and every other verb, needs the person's own right", async () => {
    const served = ["helm list", "helm history", "helm status"];
    const others = [...verbs.values()]
      .filter(({ name, kind }) => kind === "read" && name.startsWith("helm ") && !served.includes(name))
      .map(({ name }) => `${name} shop-site`);
    for (const line of [...others, "get secrets", "describe secret/login", "delete secret/login"])
      assert.match(await say(`${line} -n shop`), /cannot (get|list) resource|no permission to list secrets/, line);
  });

  await t.test("a typed template is refused", async () => {
    const answer = await say("helm upgrade shop-site -n shop --set-string 'image.tag=v{{.Values.motto}}'");
    assert.match(answer, /could run it as a template/);
  });

  await t.test("an edit upgrades the release, and a rollback returns it", async () => {
    await requestAndComplete(env, ana, "scale shop-site 3 --via helm");
    await requestAndComplete(env, ana, "helm rollback shop-site -n shop");
    assert.equal(storedRelease(env, "shop", "shop-site").info.description, "Rollback to 1");
  });

  await t.test("no value has reached Slack", () => {
    const text = [...env.slack.ephemerals(ana), ...env.slack.messages("#approvals")].map(messageText).join("\n");
    for (const value of [password, btoa(password), plainValue]) assert.ok(!text.includes(value), value);
  });

  await t.test("a person who leaves the group is no longer served", async () => {
    links.set(ana, linkOf("ana@acme.example"));
    assert.match(await say("helm rollback shop-site -n shop"), /role view there/);
  });
});

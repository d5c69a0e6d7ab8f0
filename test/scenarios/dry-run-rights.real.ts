// Tests `diff` and dry runs on a real API server, for people who have only `view`, and compares with kubectl itself.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { parse } from "yaml";
import { startDemoSignIn } from "../../demo/sign-in/start.ts";
import { at, type JsonObject, textAt } from "../../src/core/json/json.ts";
import { botObjectName } from "../../src/core/kube/installation.ts";
import { freePort } from "../cluster/ports.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { type AgentTestEnv, link, tokenSigner, withAgents } from "../support/agents.ts";
import { sendCommand } from "../support/chat.ts";
import { printedRights } from "../support/linked.ts";
import { post } from "../support/mcp.ts";
import { startOps } from "../support/ops.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { sendManifest } from "../support/send-manifest.ts";
import { ben, dev, eve, startBotEnv } from "../support/test-env.ts";

const [namespace, home] = ["previews", "previews-bot"];
const rules = `  rules:
    - { name: not-security, when: { verbs: apply, groups: security }, deny: Security applies nothing. }
`;
const configMap = (name: string, value: string): JsonObject => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name, namespace },
  data: { value },
});
const secret = (word: string): JsonObject => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: "db", namespace },
  data: { word: btoa(word) },
});

test("diff and dry runs for people with view", async (t) => {
  const cluster = await startTestCluster();
  const admin = (words: string) => output(cluster.kubectl("admin", "-n", namespace, ...words.split(" ")));
  const kubectl = (verb: string, object: object) =>
    cluster.kubectlWithInput("admin", JSON.stringify(object), verb, "-f", "-");
  for (const name of [namespace, home]) await createNamespace(cluster, name);
  await admin(`create serviceaccount bot -n ${home}`);
  await admin("create rolebinding view --clusterrole=view --group=acme:engineers");
  for (const object of [configMap("kept", "old"), secret("plum-Orchard-71")]) await output(kubectl("apply", object));

  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "kubeconfig");
  const token = (await admin(`create token bot -n ${home}`)).trim();
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const addresses = { botPort: await freePort(), idpPort: await freePort() };
  const signIn = await startDemoSignIn(addresses);
  t.after(signIn.stop);
  const place = await startBotEnv(t, {
    ...{ directory, kubeconfig, context: "bot", slack: { signIn: signIn.slack }, identitySecrets: signIn.secrets },
    // Other tests bind the first bot's roles.
    config: (text) => `${withAgents(text, addresses).replace("  rules:\n", rules)}installation: previews\n`,
  });
  t.after(async () => {
    const kinds = "clusterrole,validatingadmissionpolicybinding,validatingadmissionpolicy";
    await admin(`delete ${kinds} -l countersign.dev/admission-policy=${botObjectName("previews")}`);
    await cluster.stop();
  });
  const flags = [
    `--namespaces=${namespace}`,
    "--kinds=configmaps",
    `--added-kinds=${namespace}/secrets`,
    "--admission-policy",
    `--bot=${home}/bot`,
  ];
  const items = await printedRights(["--config", place.configFile, ...flags]);
  await output(kubectl("apply", { apiVersion: "v1", kind: "List", items }));
  await link(place, { issuer: signIn.idp.issuer, who: [ben, dev, eve] });
  await place.startBot({ pace: noRateLimit });
  const env = { ...place, ...tokenSigner(signIn.idp, addresses) } as AgentTestEnv;

  const diff = async (object: JsonObject, bearer = env.tokenFor(dev)) => {
    const params = {
      words: ["kubectl", "diff"],
      manifest: JSON.stringify(object),
      reason: null,
      key: "key",
      context: null,
    };
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method: "countersign/run", params });
    return at((await post({ url: env.mcpUrl, token: bearer }, body)).json, "result");
  };
  const changed = configMap("kept", "new");
  // The authorizer learns of a role a moment after it was stored.
  await until({ what: "the bot's rights", withinMs: 20_000, everyMs: 2_000 }, async () => {
    assert.match(JSON.stringify(await diff(changed)), /value: new/);
    return true;
  });

  await t.test("whoever may request the apply gets the exit code that kubectl gives an admin", async () => {
    for (const object of [configMap("kept", "old"), changed, configMap("made", "new"), secret("fig-Meadow-19")]) {
      const answer = await diff(object);
      assert.equal(at(answer, "exitCode"), (await kubectl("diff", object)).code, JSON.stringify(answer));
    }
    assert.match(await sendManifest(place, dev, { command: "diff", manifest: changed }), /value: new/);
    const { code, out, err } = await startOps(env, "kubectl apply -f - --dry-run=server", {
      user: dev,
      stdin: JSON.stringify(changed),
    }).result;
    assert.equal(code, 0, err);
    assert.match(out, /\+ {2}value: new/);
  });

  await t.test("no value of a Secret is shown", async () => {
    const text = textAt(await diff(secret("fig-Meadow-19")), "text");
    assert.match(text, /^- {2}word: .*\n\+ {2}word: /m);
    for (const word of ["plum-Orchard-71", "fig-Meadow-19"])
      assert.ok(!text.includes(word) && !text.includes(btoa(word)), text);
  });

  await t.test("others, and a token without the scope propose, have only their own rights", async () => {
    for (const bearer of [env.tokenFor(eve), env.tokenFor(dev, { scopes: ["read"] })])
      for (const object of [changed, secret("fig-Meadow-19")])
        assert.equal(at(await diff(object, bearer), "code"), "cluster-forbids");
    assert.match(await sendManifest(place, eve, { command: "diff", manifest: changed }), /Forbidden/);
    const denied = await startOps(env, "kubectl apply -f - --dry-run=server", {
      user: eve,
      stdin: JSON.stringify(changed),
    }).result;
    assert.deepEqual([denied.code, denied.out], [1, ""]);
  });

  await t.test("a pasted create fails for a Secret that exists, although the person can't read it", async () => {
    const line = `kubectl -n ${namespace} create secret generic db --from-literal=word=fig-Meadow-19`;
    const { code, err } = await startOps(env, line, { user: dev }).result;
    assert.deepEqual([code, /AlreadyExists/.test(err)], [1, true], err);
    assert.equal(
      (await startOps(env, `${line.replace(" db ", " new ")} --dry-run=server`, { user: dev }).result).code,
      0,
    );
    assert.doesNotMatch((await startOps(env, line, { user: eve }).result).all, /AlreadyExists/);
  });

  await t.test("a printed manifest is the one that kubectl prints", async () => {
    for (const line of [
      "create configmap made --from-literal=a=007",
      "create secret generic made --from-literal=a=b --type=test",
    ]) {
      const words = `${line} --dry-run=client -o yaml`;
      const { out } = await startOps(env, `kubectl -n ${namespace} ${words}`, { user: dev }).result;
      assert.deepEqual(parse(out), parse(await admin(words)));
    }
  });

  assert.equal(await admin("get configmap kept -o=jsonpath={.data.value}"), "old");
  assert.doesNotMatch(await sendCommand(place, ben, "approvals"), /r-\w{7}/);
});

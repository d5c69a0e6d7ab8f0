// Tests on a real API server what `init` opens, and how its admission policy limits the bot's account and the approved groups.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { gains, logAgent, noGains, podOf, privileged, workloadOf } from "../approvals/risks/privilege-samples.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { temporaryDirectory } from "../store/samples.ts";
import {
  approve,
  cardOf,
  messageText,
  requestAndComplete,
  requestIn,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { linkedPeople, linkOf } from "../support/linked.ts";
import { firstRun, initFolder, listOf, printedCommand } from "../support/run-init.ts";
import { sendManifest } from "../support/send-manifest.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

const rbacGroup = "rbac.authorization.k8s.io";
const botUser = "system:serviceaccount:ops:bot";
const object = (kind: string, place: string, more: object = {}, apiVersion = "v1") => {
  const [namespace, name] = place.split("/");
  return { apiVersion, kind, metadata: { name, ...(namespace && { namespace }) }, ...more };
};
const claimSpec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
const binding = (role: string, kind = "ClusterRole") =>
  object(
    "RoleBinding",
    `shop/to-${role}`,
    {
      roleRef: { apiGroup: rbacGroup, kind, name: role },
      subjects: [{ kind: "ServiceAccount", name: "default", namespace: "shop" }],
    },
    `${rbacGroup}/v1`,
  );
const sampleName = (index: number): string => `sample-${index}`;

async function setUp(t: TestContext) {
  // One of its own: the policy holds in the whole cluster.
  const cluster = await startTestCluster({ name: "limits", environment: { ...process.env, TEST_KUBECONFIG: "" } });
  const admin = (line: string) => output(cluster.kubectl("admin", ...line.split(" ")));
  const install = (text: string) => output(cluster.kubectlWithInput("admin", text, "apply", "-f", "-"));
  for (const namespace of ["ops", "shop"]) await createNamespace(cluster, namespace);
  await admin("-n ops create serviceaccount bot");
  for (const namespace of ["shop", "kube-system"])
    await admin(`-n ${namespace} create rolebinding readers --clusterrole=view --group=oidc:readers`);
  const samples = [...gains, ...noGains].map(([, before], index) => {
    const { spec, ...rest } = workloadOf("Deployment", sampleName(index), before);
    return { ...rest, spec: { ...spec, replicas: 0 } };
  });
  const others = [
    workloadOf("DaemonSet", "logs", logAgent),
    workloadOf("Deployment", "web", podOf()),
    workloadOf("Deployment", "dns", podOf(), "kube-system"),
    workloadOf("DaemonSet", "proxy", privileged, "kube-system"),
    object("PersistentVolumeClaim", "shop/data", { spec: claimSpec }),
  ];
  await install(JSON.stringify(listOf(...samples, ...others)));

  const directory = temporaryDirectory(t);
  const kubeconfig = join(directory, "kubeconfig");
  const users = [
    { context: "admin", user: "admin", token: cluster.tokenOf("admin") },
    { context: "bot", user: "bot", token: (await admin("-n ops create token bot")).trim() },
  ];
  writeFileSync(kubeconfig, kubeconfigText(cluster, users, "admin"), { mode: 0o600 });
  const env = await startBotEnv(t, { directory, kubeconfig, context: "bot" });
  t.after(() => cluster.stop());
  const folder = initFolder(t, env, kubeconfig);
  // The test bed's own bot has a role called countersign.
  await folder.run(`${firstRun} --context bot --installation limits --cluster-users ana=alice`);
  await folder.run("init --add exec");
  const config = folder.readConfig();
  config.access.roles[0].credential = ["binding", "token"];
  folder.writeConfig(config);
  return { cluster, admin, install, env, folder };
}

type Setup = Awaited<ReturnType<typeof setUp>>;

/** `as` gives kubectl's flags for whoever writes for a verb. */
async function testLimits(t: TestContext, { cluster }: Setup, as: (verb: string) => string): Promise<void> {
  const dryRun = async (line: string, verb: string, input: object = {}) => {
    const words = `${line} --dry-run=server ${as(verb)}`.split(" ");
    const { code, stderr } = await cluster.kubectlWithInput("admin", JSON.stringify(input), ...words);
    return code === 0 ? "admitted" : stderr;
  };
  const create = (manifest: object, verb = "apply") => dryRun("create -f -", verb, manifest);
  const patch = (target: string, body: object, verb = "apply") =>
    dryRun(`patch ${target} --type=merge -p ${JSON.stringify(body)}`, verb);
  const gained = /limits\.countersign.*may not gain privileges/;
  await until({ what: "the admission policy", withinMs: 30_000 }, async () =>
    gained.test(await create(object("Pod", "shop/a", { spec: privileged }))) ? true : undefined,
  );

  await t.test("it refuses each gain of a privilege, and admits other changes", async () => {
    for (const [index, [name, , after]] of [...gains, ...noGains].entries()) {
      const replace = JSON.stringify([{ op: "replace", path: "/spec/template/spec", value: after }]);
      const answer = await dryRun(`-n shop patch deployment/${sampleName(index)} --type=json -p ${replace}`, "apply");
      assert.match(answer, index < gains.length ? gained : /^admitted$/, `${name}: ${answer}`);
    }
  });

  await t.test("it refuses a new workload of each kind with a host mount, and admits one without", async () => {
    const kinds = (spec: object) => {
      const job = { template: { spec: { ...spec, restartPolicy: "Never" } } };
      return [
        ...["Deployment", "StatefulSet", "DaemonSet"].map((kind) => workloadOf(kind, "a", spec)),
        object("Pod", "shop/a", { spec }),
        object("Job", "shop/a", { spec: job }, "batch/v1"),
        object("CronJob", "shop/a", { spec: { schedule: "@daily", jobTemplate: { spec: job } } }, "batch/v1"),
      ];
    };
    for (const manifest of kinds(logAgent)) assert.match(await create(manifest), /hostPath \/var\/log/);
    for (const manifest of kinds(podOf())) assert.equal(await create(manifest), "admitted");
  });

  await t.test("in protected namespaces it admits only restarts, pauses and scaling", async () => {
    const closed = /may only be restarted/;
    for (const namespace of ["kube-system", "ops"])
      for (const manifest of [
        object("Pod", `${namespace}/a`, { spec: podOf() }),
        object("ConfigMap", `${namespace}/a`),
        object("Secret", `${namespace}/a`),
      ])
        assert.match(await create(manifest), closed);
    assert.match(await create(object("Namespace", "/countersign-next")), closed);
    assert.match(await dryRun("-n kube-system delete deployment/dns", "delete"), closed);

    const restart = { metadata: { annotations: { "kubectl.kubernetes.io/restartedAt": "now" } } };
    for (const target of ["-n kube-system deployment/dns", "-n kube-system daemonset/proxy"]) {
      for (const template of [{ spec: podOf({ image: "other" }) }, { metadata: { annotations: { inject: "true" } } }])
        assert.match(await patch(target, { spec: { template } }), closed);
      assert.equal(await patch(target, { spec: { template: restart } }, "restart"), "admitted");
    }
    const dns = "-n kube-system deployment/dns";
    assert.equal(await patch(dns, { spec: { paused: true } }, "pause"), "admitted");
    assert.equal(await patch(`${dns} --subresource=scale`, { spec: { replicas: 2 } }, "scale"), "admitted");
  });

  await t.test("it refuses token Secrets, new owners of claims, and a binding of the bot's own role", async () => {
    const metadata = { name: "a", namespace: "shop", annotations: { "kubernetes.io/service-account.name": "default" } };
    const token = object("Secret", "shop/a", { metadata, type: "kubernetes.io/service-account-token" });
    assert.match(await create(token), /may not hold the token/);
    const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: "gone", uid: "0" }];
    assert.match(await patch("-n shop pvc/data", { metadata: { ownerReferences } }), /may not get a new owner/);
    const own = binding(
      as("apply").includes("--as-group") ? "countersign.limits:approved:grant" : "countersign.limits:kinds",
    );
    assert.match(await create(own, "grant"), /Only the roles of temporary access/);
    assert.equal(await create(binding("view"), "grant"), "admitted");
  });

  await t.test("it admits the other objects of an app, and limits nobody else", async () => {
    for (const manifest of [
      object("Namespace", "/next"),
      object("ServiceAccount", "shop/a"),
      object("Secret", "shop/a", { stringData: { key: "value" } }),
      object("PersistentVolumeClaim", "shop/a", { spec: claimSpec }),
      object("NetworkPolicy", "shop/a", { spec: { podSelector: {} } }, "networking.k8s.io/v1"),
    ])
      assert.equal(await create(manifest), "admitted");
    const pod = JSON.stringify(object("Pod", "shop/a", { spec: privileged }));
    await output(cluster.kubectlWithInput("admin", pod, "create", "--dry-run=server", "-f", "-"));
  });
}

async function testBot(t: TestContext, { env, admin }: Setup, word: "own" | "people"): Promise<void> {
  // A token needs a sign-in.
  const credential = word === "own" ? "binding" : "token";
  const send = (manifest: object) => sendManifest(env, ana, { command: "apply", manifest });

  await t.test("a log agent takes another image and is rolled back, but gains nothing", async () => {
    await requestAndComplete(env, ana, `set image shop/daemonset/logs app=registry.test/app:${word}`);
    await requestAndComplete(env, ana, "rollback shop/daemonset/logs");
    const answer = await send(workloadOf("DaemonSet", "logs", { ...logAgent, hostPID: true }));
    assert.match(answer, /admission policy limits\.countersign\.limits .*host namespaces: hostPID/);
  });

  await t.test("a restart in kube-system, a grant and a command's Job work", async () => {
    await requestAndComplete(env, ana, "restart kube-system/deployment/dns");
    const grant = await requestAndComplete(
      env,
      ana,
      `grant me view on default for 15m --as ${credential} because of a test`,
    );
    assert.match(await sendCommand(env, ana, `revoke ${requestIn(grant)}`), /is revoked/);
    const job = await requestAndComplete(env, ana, "exec shop/web --job -- migrate", /is done|failed|unknown/);
    assert.match(job, /Exit code 0/);
  });

  await t.test("a Secret is created and changed, and no value is shown", async () => {
    const values = [`first-${word}-Quince-41`, `second-${word}-Medlar-57`];
    const secret = (value: string) => object("Secret", `shop/${word}`, { data: { key: btoa(value) } });
    const shown: string[] = [];
    for (const value of values) {
      const card = await cardOf(env, requestIn(await send(secret(value))));
      await approve(env, ben, card);
      assert.match(await waitForCardText(env, card, /is done|failed/), /is done/);
      assert.equal(atob(await admin(`-n shop get secret ${word} -o jsonpath={.data.key}`)), value);
    }
    const byHand = `third-${word}-Sloe-63`;
    values.push(byHand);
    await admin(`-n shop patch secret ${word} -p {"data":{"key":"${btoa(byHand)}"}}`);
    shown.push(await send(secret("a-fourth-value")));
    assert.match(shown.join(), /data\.key/);
    shown.push(await sendManifest(env, ana, { command: "diff", manifest: secret("a-fourth-value") }));
    const copy = JSON.stringify([{ op: "copy", from: "/data/key", path: "/metadata/annotations/seen" }]);
    for (const line of [
      `get secret ${word} -n shop -o yaml`,
      `describe shop/secret/${word}`,
      `patch secret ${word} -n shop --type json -p '${copy}' --dry-run`,
    ])
      shown.push(await sendCommand(env, ana, line));
    const text = [...shown, ...env.slack.messages("#platform-approvals").map(messageText)].join("\n");
    for (const value of values) assert.ok(!text.includes(value) && !text.includes(btoa(value)), `${value} in ${text}`);
  });
}

test("Guarantee (kubernetes): the admission policy that init writes holds the bot's account and its approved groups", async (t) => {
  const setup = await setUp(t);
  const { cluster, admin, install, env, folder } = setup;
  const may = async (line: string) => (await cluster.kubectl("admin", "auth", "can-i", ...line.split(" "))).code === 0;
  const asGroup = (verb: string) =>
    `--as=oidc:ana --as-group=oidc:readers --as-group=countersign.limits:approved:${verb}`;
  const links = new Map([ana, ben].map((user) => [user, linkOf(`${user}@acme.example`, ["readers"])]));
  const installRbac = async (): Promise<void> => {
    await folder.cli("init --add rbac");
    await install(folder.rbac());
  };

  await t.test("with the bot's own account", async (t) => {
    await installRbac();
    await testLimits(t, setup, () => `--as=${botUser}`);
    await folder.restartBot();
    await testBot(t, setup, "own");
    assert.match((await folder.cli("doctor")).out, /^ok +admission policy in production/m);
  });

  await t.test("with people's own rights", async (t) => {
    const config = folder.readConfig();
    const groups = { from: "idp", prefix: "oidc:", only: ["readers"] };
    config.clusters[0].impersonation = { user: { claim: "email", prefix: "oidc:" }, groups };
    folder.writeConfig(config);
    await installRbac();
    await testLimits(t, setup, asGroup);
    for (const right of ["get secrets", "create secrets", "create namespaces", "patch serviceaccounts"])
      assert.equal(await may(`${right} -n shop --as=${botUser}`), false, right);
    assert.equal(await may("get secrets -n shop --as=oidc:ana --as-group=oidc:readers"), false);
    await folder.restartBot({ wrapDirectory: linkedPeople(links) });
    await testBot(t, setup, "people");
  });

  await t.test("the command of a refusal opens Roles and a custom kind that the requester can't read", async () => {
    const version = { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } };
    const names = { plural: "cacti", singular: "cactus", kind: "Cactus" };
    const spec = { group: "garden.example", scope: "Namespaced", names, versions: [version] };
    await install(
      JSON.stringify(object("CustomResourceDefinition", "/cacti.garden.example", { spec }, "apiextensions.k8s.io/v1")),
    );
    await admin("wait --for=condition=Established crd/cacti.garden.example");
    const rules = [{ apiGroups: ["coordination.k8s.io"], resources: ["leases"], verbs: ["update"] }];
    const manifest = listOf(
      object("Role", "shop/leader", { rules }, `${rbacGroup}/v1`),
      binding("leader", "Role"),
      object("Cactus", "shop/a", {}, "garden.example/v1"),
    );
    await folder.restartBot({ wrapDirectory: linkedPeople(links) });
    const send = () => sendManifest(env, ana, { command: "apply", manifest });

    // Its closing doctor misses the identity provider, for which the links stand in.
    assert.match((await folder.cli(printedCommand(await send()))).out, /^Wrote /m);
    await install(folder.rbac());
    await folder.restartBot({ wrapDirectory: linkedPeople(links) });
    const card = await cardOf(env, requestIn(await send()));
    await approve(env, ben, card);
    assert.match(await waitForCardText(env, card, /is done|failed/), /is done/);
    await admin("-n shop get role/leader rolebinding/to-leader cactus/a");
    assert.equal(await may(`create roles -n default ${asGroup("apply")}`), false);
  });

  await t.test("a namespace can be exempt for privileges", async () => {
    await folder.run("rbac --write --privileged-namespaces shop");
    await install(folder.rbac());
    const create = (namespace: string) =>
      cluster.kubectlWithInput(
        "admin",
        JSON.stringify(workloadOf("DaemonSet", "a", logAgent, namespace)),
        ...`create --dry-run=server -f - ${asGroup("apply")}`.split(" "),
      );
    await until(
      { what: "the exemption", withinMs: 30_000 },
      async () => (await create("shop")).code === 0 || undefined,
    );
    assert.match((await create("default")).stderr, /may not gain privileges/);
  });

  await t.test("its removal command closes Secrets too, and doctor warns", async () => {
    assert.ok(await may(`patch secrets -n shop ${asGroup("apply")}`));
    await admin(/^# To remove it.*: kubectl (.*)$/m.exec(folder.rbac())?.[1] ?? "");
    for (const verb of ["create", "get", "patch"])
      assert.equal(await may(`${verb} secrets -n shop ${asGroup("apply")}`), false, verb);
    assert.ok(await may(`create serviceaccounts -n shop ${asGroup("apply")}`));
    assert.match((await folder.cli("doctor")).out, /^warn +admission policy in production/m);
  });
});

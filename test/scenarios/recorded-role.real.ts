// Tests on a real API server that the printed rights and admission rules let the bot open recorded shells, and no more.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { startDemoSignIn } from "../../demo/sign-in/start.ts";
import { checkRecordedRoles } from "../../src/cli/doctor/recorded-roles.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { openClusters } from "../../src/integrations/kubernetes/clusters.ts";
import { inspectCluster } from "../../src/integrations/kubernetes/inspect.ts";
import { freePort } from "../cluster/ports.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { silent } from "../store/samples.ts";
import { startWebhookIngress, withWebhook } from "../support/admission.ts";
import { link, withAgents } from "../support/agents.ts";
import { requestAndComplete, requestIn, sendCommand } from "../support/chat.ts";
import { linkOf, printedRights } from "../support/linked.ts";
import { storeOpenShell, withRecordedRoles } from "../support/recorded-roles.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startBotEnv, withStore } from "../support/test-env.ts";

const [namespace, elsewhere, home] = ["recorded", "recorded-elsewhere", "recorded-bot"];
const email = "ana@acme-robotics.example";
const clusterUser = `acme:${email}`;
/** The API server says this after admission, about a pod on no node. So it dials nothing. */
const passed = /does not have a host assigned/;
const forbidden = /forbid|not allowed|may not|cannot|no permission/i;
const byPolicy = /ValidatingAdmissionPolicy 'exec.countersign.recorded'/;
const byWebhook = /webhook .*streams.countersign.dev.* denied/;

test("recorded shells on a real API server", async (t) => {
  const cluster = await startTestCluster();
  const admin = (words: string) => output(cluster.kubectl("admin", ...words.split(" ")));
  const apply = (items: readonly object[]) =>
    output(
      cluster.kubectlWithInput("admin", JSON.stringify({ apiVersion: "v1", kind: "List", items }), "apply", "-f", "-"),
    );

  for (const name of [namespace, elsewhere, home]) {
    await createNamespace(cluster, name);
    await admin(`-n ${name} create rolebinding view --clusterrole=view --group=acme:engineers`);
  }
  for (const place of [`${namespace} cart-0`, `${namespace} other`, `${elsewhere} cart-0`])
    await admin(`run -n ${place} --image=registry.test/app:v1 --overrides={"spec":{"schedulerName":"none"}}`);
  await admin(`-n ${home} create serviceaccount bot`);

  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "kubeconfig");
  const token = (await admin(`-n ${home} create token bot`)).trim();
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });

  const addresses = { botPort: await freePort(), idpPort: await freePort() };
  const signIn = await startDemoSignIn(addresses);
  t.after(signIn.stop);
  const place = await startBotEnv(t, {
    ...{ directory, kubeconfig, context: "bot", slack: { signIn: signIn.slack }, identitySecrets: signIn.secrets },
    config: (text) => `${withWebhook(withRecordedRoles(withAgents(text, addresses)))}installation: recorded\n`,
  });
  const config = readConfig(place.configFile);
  const means = { clock: systemClock, random: randomBytes, version: "0.0.0", log: silent };
  const clusters = await openClusters({ ...means, clusters: config.clusters, secretTagKey: Buffer.alloc(32, 3) });
  t.after(async () => {
    const kinds = "validatingadmissionpolicybinding,validatingadmissionpolicy,validatingwebhookconfiguration";
    await admin(`delete --ignore-not-found ${kinds} countersign.recorded exec.countersign.recorded`);
    await clusters.close();
    await cluster.stop();
  });

  const print = async (flags: string) =>
    apply(await printedRights(["--config", place.configFile, `--bot=${home}/bot`, ...flags.split(" ")]));
  const enforce = (flags = "") => print(`--enforce ${namespace} --exempt test-bed:kwok --refuse-exec${flags}`);

  /** With the bot's token, as the bot opens a shell. Returns why it did not start. */
  const open = async ({
    role = "recorded:console",
    pod = "cart-0",
    inside = namespace,
    shellId = "sh-2222222",
  } = {}) => {
    const person = { name: "ana", account: { userId: ana }, link: linkOf(email, ["engineers"]) };
    const asHolder = clusters.as({ kind: "person", person, role }).get("production");
    const start = await asHolder.terminal({
      pod: { cluster: "production", kind: await asHolder.kindOf("pods"), namespace: inside, name: pod },
      ...{ container: pod, command: ["sh"], shellId, size: { columns: 80, rows: 24 }, deadlineMs: 20_000 },
      checkBeforeSend: async () => null,
      onOutput: () => undefined,
    });
    return start.refusal?.message ?? start.says;
  };
  /** As a holder who is also a cluster admin. */
  const ownKubectl = () =>
    admin(`-n ${namespace} exec cart-0 --as=${clusterUser} --as-group=system:masters -- sh`).catch(String);
  const waitFor = (answer: () => Promise<string>, expected: RegExp) =>
    until({ what: `an answer with ${expected}`, withinMs: 30_000 }, async () => {
      assert.match(await answer(), expected);
      return true;
    });

  for (const form of ["--no-constrained", "--constrained"])
    await t.test(
      `Guarantee (access): With ${form}, a recorded role's group opens shells only in the role's pods`,
      async () => {
        await print(`--namespaces ${namespace},${home} ${form}`);
        await waitFor(open, passed);
        assert.match(await open({ role: "recorded:cart-only" }), passed);

        for (const other of [
          { role: null },
          { role: "recorded:plain" },
          { role: "recorded:cart-only", pod: "other" },
          { inside: elsewhere },
        ])
          assert.match(await open(other), forbidden, JSON.stringify(other));
      },
    );

  await t.test("doctor finds the namespaces of each role", async () => {
    const inspected = await inspectCluster(config.clusters[0], means);
    const findings = await checkRecordedRoles({ config, clusters: [inspected] }).finally(inspected.close);
    const saw = `ok: The cluster lets the bot open its shells in ${namespace}, ${home}.`;
    assert.deepEqual(
      findings.map(({ level, saw }) => `${level}: ${saw}`),
      [saw, saw],
    );
  });

  await link(place, { issuer: signIn.idp.issuer, who: [ana, ben] });
  await place.startBot({ pace: noRateLimit });
  const request = (where: string) => `grant me console on production:${where}/ for 30m because of an alarm`;

  await t.test("no grant is planned for the bot's namespace, or where the group is not bound", async () => {
    assert.match(await sendCommand(place, ana, request(home)), /belongs to a Countersign bot/);
    assert.match(await sendCommand(place, ana, request(elsewhere)), /does not let the bot open the shells/);
  });

  await t.test("without the webhook, the policy lets the bot's stream pass, and older rules get no grant", async () => {
    await enforce();
    await waitFor(ownKubectl, byPolicy);
    assert.match(await open(), passed);

    const binding = "validatingadmissionpolicybinding exec.countersign.recorded";
    await admin(`annotate ${binding} countersign.dev/admits-recorded-shells-`);
    assert.match(await sendCommand(place, ana, request(namespace)), /would refuse recorded shells/);
    await enforce();
  });

  const grant = requestIn(await requestAndComplete(place, ana, request(namespace)));

  await t.test("the grant gives its holder nothing in the cluster", async () => {
    assert.doesNotMatch(await admin(`-n ${namespace} get rolebindings`), /countersign-grant/);
    const asHolder = `-n ${namespace} exec cart-0 --as=${clusterUser} --as-group=acme:engineers -- sh`;
    assert.match(await admin(asHolder).catch(String), /cannot (create|get) resource "pods\/exec"/);
  });

  await t.test("the webhook admits each stream once while the grant holds, and not the holder's kubectl", async () => {
    const { url, caPem } = await startWebhookIngress(t, addresses.botPort);
    writeFileSync(join(directory, "ca.pem"), caPem);
    await enforce(` --webhook ${url} --webhook-ca ${join(directory, "ca.pem")}`);
    await waitFor(ownKubectl, byWebhook);

    await place.stopBot();
    const target = {
      cluster: "production",
      namespace,
      pod: "cart-0",
      podUid: "u",
      container: "cart-0",
      command: ["sh"],
    };
    const [first, second] = await withStore(directory, async (store) => {
      const wanted = { grant, clusterUser, target, now: Date.now() };
      return [await storeOpenShell(store, wanted), await storeOpenShell(store, wanted)];
    });
    await place.startBot({ pace: noRateLimit });

    assert.match(await open(), byWebhook);
    assert.match(await open({ shellId: first, pod: "other" }), byWebhook);
    assert.match(await open({ shellId: first }), passed);
    assert.match(await open({ shellId: first }), byWebhook);

    assert.match(await sendCommand(place, ana, `revoke ${grant}`), /is revoked/);
    assert.match(await open({ shellId: second }), byWebhook);
  });
});

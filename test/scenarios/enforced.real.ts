// Tests that `countersign rbac --enforce` makes a real API server block an admin but allow approved changes.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { issue, newAuthority, validAround } from "../cluster/certificates.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import {
  approve,
  cardOf,
  idOf,
  requestAndComplete,
  requestChange,
  requestIn,
  sendCommand,
  sendCommandUntilSettled,
  waitForCardText,
} from "../support/chat.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { accountUser, noRateLimit, startApprovedRun, waitForRunText, withRunbooks } from "../support/runbooks.ts";
import { sendManifest } from "../support/send-manifest.ts";
import { ana, type BotEnv, ben, dev, startBotEnv } from "../support/test-env.ts";

const namespace = "enforced";
/** The bot, the reaper of a release named ops, and the printed reaper. */
const removers = [`${namespace}:bot`, `${namespace}:ops-reaper`, "countersign:countersign-reaper"];
/** Its address and its port on the nodes are not those of its dry run. */
const service = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "web" },
  spec: { type: "NodePort", ports: [{ port: 80 }] },
};

const catalogue = `access:
  roles:
    - { name: pods, title: List pods, rules: [{ apiGroups: [""], resources: [pods], verbs: [list] }] }
`;

/** `apply`, `rollback`, `status` and `grant` by the bot, on a new Deployment of that name. */
async function doMainJobs(place: BotEnv, kubectl: (words: string) => Promise<string>, name: string): Promise<void> {
  const manifest = JSON.parse(
    await kubectl(`create deployment ${name} --image=registry.test/job:v1 --dry-run=client -o json`),
  );
  for (const image of ["registry.test/job:v1", "registry.test/job:v2"]) {
    manifest.spec.template.spec.containers[0].image = image;
    const card = await cardOf(place, requestIn(await sendManifest(place, ana, { command: "apply", manifest })));
    await approve(place, ben, card);
    await waitForCardText(place, card, /is done and verified/);
  }

  await requestAndComplete(place, ana, `rollback ${namespace}/${name}`);
  assert.equal(await kubectl(`get deployment/${name} -o jsonpath={.spec..image}`), "registry.test/job:v1");
  assert.match(await sendCommand(place, ana, `status ${namespace}/${name}`), /job:v1/);

  const listAsHolder = () => kubectl("get pods --as=oidc:dev@acme.example");
  const grant = await requestChange(place, ana, `grant <@${dev}> pods on ${namespace} for 10m because of an alarm`);
  await approve(place, ben, grant);
  await waitForCardText(place, grant, /is done and verified/);
  await listAsHolder();
  assert.match(await sendCommand(place, ana, `revoke ${idOf(grant)}`), /is revoked:/);
  await assert.rejects(listAsHolder(), /Forbidden/);
}

test("a namespace that is enforced", async (t) => {
  const cluster = await startTestCluster();
  const kubectl = (words: string) => output(cluster.kubectl("admin", "-n", namespace, ...words.split(" ")));
  const refusalOf = (words: string) => kubectl(words).then(() => "it passed", String);
  await createNamespace(cluster, namespace);
  for (const words of [
    "create serviceaccount bot",
    `create clusterrolebinding ${namespace} --clusterrole=cluster-admin --serviceaccount=${namespace}:bot`,
    `create rolebinding people --clusterrole=admin --group=oidc:readers --user=${accountUser}`,
    ...removers.map((_, index) => `create rolebinding grant-${index} --clusterrole=view --user=somebody`),
    `label rolebinding ${removers.map((_, index) => `grant-${index}`).join(" ")} countersign.dev/grant=r-4k7m2qx`,
    "create clusterrole countersign:grant:pods --verb=list --resource=pods",
    `create clusterrole ${namespace}:catalogue --verb=get --resource=clusterroles --resource-name=countersign:grant:pods`,
    `create clusterrolebinding ${namespace}:catalogue --clusterrole=${namespace}:catalogue --group=oidc:readers`,
    "create deployment web --image=registry.test/app:v1 --replicas=2",
    "create cronjob nightly --image=registry.test/app:v1 --schedule=@yearly",
  ])
    await kubectl(words);
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "kubeconfig");
  const token = (await kubectl("create token bot")).trim();
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const runbooks = withRunbooks(
    {
      grow: {
        namespace,
        steps: [
          { name: "more", command: "scale web 4" },
          { name: "expose", create: service },
        ],
      },
    },
    [{ name: "drills", when: { verbs: "drill start" }, allow: true }],
  );
  const config = (file: string) =>
    withMapping(runbooks(file) + catalogue).replace("http:\n", "http:\n  admissionWebhook: true\n");
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  t.after(async () => {
    await kubectl(
      "delete --ignore-not-found validatingadmissionpolicybinding,validatingwebhookconfiguration countersign",
    );
    await cluster.stop();
  });
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["readers"])],
    [ben, linkOf("ben@acme.example", ["readers"])],
    [dev, linkOf("dev@acme.example")],
  ]);
  const { port } = await place.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit });
  const enforce = async (probe: string, ...flags: string[]) => {
    const items = await printedRights([
      "--config",
      place.configFile,
      "--enforce",
      namespace,
      "another",
      "--exempt",
      "test-bed:kwok",
      `--bot=${namespace}/bot`,
      ...flags,
    ]);
    await output(
      cluster.kubectlWithInput("admin", JSON.stringify({ apiVersion: "v1", kind: "List", items }), "apply", "-f", "-"),
    );
    await until(
      { what: "the rules", withinMs: 30_000 },
      async () => /Slack/.test(await refusalOf(`annotate --overwrite sa/bot at=${Date.now()}${probe}`)) || undefined,
    );
  };
  const group = " --as=mallory --as-group=system:masters --as-group=countersign:approved:scale";
  const extra = (id: string) => ` --as-user-extra=countersign.dev/request=${id}`;

  await t.test(
    "Guarantee (delivery): In an enforced namespace, the admission webhook refuses even an admin's kubectl change and names the Slack command to use",
    async () => {
      await enforce("");
      const web = `production:${namespace}/deployments/web`;
      for (const [words, command] of [
        ["scale deployment/web --replicas=0", `scale ${web} 0`],
        ["delete deployment/web", `delete ${web}`],
        [`delete --raw /apis/apps/v1/namespaces/${namespace}/deployments`, `delete ${web}`],
        [`delete namespace ${namespace}`, `delete production:namespaces/${namespace}`],
        ["set image deployment/web app=other", "and paste your kubectl"],
        ["run shell --image=busybox", "and paste your kubectl"],
        ["create rolebinding mine --clusterrole=admin --user=mallory", "and paste your kubectl"],
        ["expose deployment/web --port=80", "and paste your kubectl"],
        [`scale deployment/web --replicas=3${group}`, `scale ${web} 3`],
        [`scale deployment/web --replicas=3 --as=mallory --as-group=system:masters${extra("r-4k7m2qx")}`, "scale"],
        [`scale deployment/web --replicas=3 --as=${accountUser}`, "scale"],
      ])
        assert.match(await refusalOf(words), new RegExp(`must be approved in Slack. Type /ops ${command}`), words);
      await sendCommandUntilSettled(place, ana, `status ${namespace}`, /^(?![\s\S]*web)/);
      await requestAndComplete(place, ana, `scale ${web} 3`);
    },
  );

  await t.test("the main jobs pass the policy", () => doMainJobs(place, kubectl, "cart"));

  const deleteAs = (account: string, name: string) =>
    refusalOf(`delete rolebinding/${name} --as=system:serviceaccount:${account} --as-group=system:masters`);
  await t.test(
    "Guarantee (access): Under enforcement, a grant's label lets only the bot and its reaper delete a binding",
    async () => {
      assert.match(await refusalOf("delete rolebinding/grant-0"), /must be approved/);
      for (const account of [`${namespace}:other`, "default:countersign-reaper"])
        assert.match(await deleteAs(account, "grant-0"), /must be approved/, account);
      assert.match(await deleteAs(removers[1], "people"), /must be approved/);
      assert.equal(await deleteAs(removers[0], "grant-0"), "it passed");
    },
  );

  await t.test(
    "the bot refuses to delete a real binding to its namespace's group, and that binding's role",
    async () => {
      await kubectl(`create role by-hand --verb=get --resource=pods${group}${extra("r-4k7m2qx")}`);
      await kubectl(
        `create rolebinding by-hand --role=by-hand --group=system:serviceaccounts:${namespace}${group}${extra("r-4k7m2qx")}`,
      );
      for (const kind of ["role", "rolebinding"])
        assert.match(await sendCommand(place, ana, `delete ${namespace}/${kind}/by-hand --dry-run`), /own RBAC/);
    },
  );

  await t.test("dry runs and other namespaces pass", async () => {
    for (const words of ["delete deployment/web --dry-run=server", `create serviceaccount ${namespace} -n default`])
      assert.equal(await refusalOf(words), "it passed");
  });

  await t.test("an admin who impersonates the group passes, and the cluster's audit log shows it", async () => {
    await kubectl(`scale deployment/web --replicas=2${group}${extra("r-4k7m2qx")}`);
    const { user } = await until({ what: "the audit event", withinMs: 10_000 }, async () =>
      (await cluster.auditEvents()).find(
        ({ verb, impersonatedUser, responseStatus }) =>
          verb === "patch" && impersonatedUser?.username === "mallory" && responseStatus?.code === 200,
      ),
    );
    assert.match(user.username, /admin/);
  });

  await t.test(
    "Guarantee (delivery): The admission webhook admits only the approved change, and only while its request is running",
    async () => {
      const validity = validAround(new Date());
      const authority = newAuthority("test", validity);
      const leaf = issue(authority, { commonName: "ingress", use: "server", ips: ["127.0.0.1"] }, validity);
      const review = async (body: string) =>
        (await fetch(`http://127.0.0.1:${port}/admission/production`, { method: "POST", body })).text();
      const altered: string[] = [];
      const ingress = createServer({ key: leaf.keyPem, cert: leaf.certificatePem }, async (request, response) => {
        const body = await text(request);
        // While the request runs: the same with another image, and on another object.
        if (body.includes("app:v2") && altered.length === 0)
          altered.push(
            await review(body.replaceAll("app:v2", "app:evil")),
            await review(body.replaceAll('"name":"web"', '"name":"vault"')),
          );
        response.writeHead(200, { "content-type": "application/json" }).end(await review(body));
      });
      await once(ingress.listen(0, "127.0.0.1"), "listening");
      t.after(() => ingress.close().closeAllConnections());
      writeFileSync(join(directory, "ca.pem"), authority.certificatePem);
      await enforce(
        group + extra("r-4k7m2qx"),
        "--webhook",
        `https://127.0.0.1:${ingress.address().port}`,
        "--webhook-ca",
        join(directory, "ca.pem"),
      );
      const waiting = idOf(await requestChange(place, ana, `scale ${namespace}/web 5`));
      assert.match(await refusalOf(`scale deployment/web --replicas=5${group}${extra(waiting)}`), /No approved plan/);
      await sendCommand(place, ana, `cancel ${waiting}`);
      for (const command of [
        `set image ${namespace}/web app=registry.test/app:v2`,
        `run ${namespace}/cronjob/nightly`,
        `delete ${namespace}/cronjob/nightly`,
      ])
        assert.match(
          await requestAndComplete(place, ana, command, /is done and verified|failed/),
          /is done and verified/,
        );
      assert.deepEqual(
        altered.map((one) => JSON.parse(one).response.allowed),
        [false, false],
      );
      await doMainJobs(place, kubectl, "search");
      await waitForRunText(place, await startApprovedRun(place, "run grow"), /All steps are done/);
      await requestAndComplete(place, ana, `drill start service-down ${namespace}/web`);
      // Its incident may open after its request is done.
      assert.match(await sendCommandUntilSettled(place, ana, "drill stop", /No drill is running/), /has ended/);
      await until(
        { what: "the drill's undo", withinMs: 30_000 },
        async () => (await kubectl("get deployment/web -o jsonpath={.spec.replicas}")) === "4" || undefined,
      );
      ingress.close().closeAllConnections();
    },
  );

  await t.test("both kinds of reaper end a grant while the webhook does not answer", async () => {
    assert.match(await refusalOf(`delete rolebinding/grant-1${group}${extra("r-4k7m2qx")}`), /failed calling webhook/);
    for (const index of [1, 2]) assert.equal(await deleteAs(removers[index], `grant-${index}`), "it passed");
  });
});

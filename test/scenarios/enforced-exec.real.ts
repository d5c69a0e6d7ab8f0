// Tests that `countersign rbac --enforce --refuse-exec` makes a real API server refuse streams into pods.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, writeFileSync } from "node:fs";
import { createServer, get } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { programsFor } from "../cluster/build.ts";
import { issue, newAuthority, validAround } from "../cluster/certificates.ts";
import { runKubectl } from "../cluster/kubectl.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { withWebhook } from "../support/admission.ts";
import { messageText, requestAndComplete, requestIn, sendCommand } from "../support/chat.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { accountUser, noRateLimit, withRunbooks } from "../support/runbooks.ts";
import { ana, ben, dev, startBotEnv } from "../support/test-env.ts";

const namespace = "enforced-exec";
const pods = `/api/v1/namespaces/${namespace}/pods`;
/** The API server says this after admission, about a pod on no node. So it dials nothing. */
const passed = /does not have a host assigned|address not allowed/;
const catalogue = `access:
  namespace: ${namespace}-grants
  roles:
    - name: shell
      title: Run commands in one pod
      clusterRole: ${namespace}
      credential: [binding, token]
      allowStreams: true
`;
const withSettings = (file: string) =>
  withRunbooks({ look: { namespace, steps: [{ name: "more", command: "scale web 1" }] } }, [
    { name: "commands", when: { verbs: "exec", risks: "free-command" }, allow: true, replaces: "two-people" },
  ])(withWebhook(withMapping(file, "    podCommands: { free: true }\n")))
    .replace(", rbac-escalation]", "]")
    .replace("audit:\n  checkpoints", `${catalogue}audit:\n  checkpoints`);

test("a namespace in which exec is refused", async (t) => {
  const cluster = await startTestCluster();
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const program = (await programsFor({ environment: process.env, say: () => {} }, ["kubectl"])).get("kubectl");
  /** Returns all that kubectl printed, as a cluster admin. */
  const kubectl = async (words: string | string[], env = {}) => {
    const args = ["-n", namespace, ...(typeof words === "string" ? words.split(" ") : words)];
    const place = { kubeconfig: cluster.kubeconfig("admin"), cacheDirectory: join(directory, "cache") };
    const { stdout, stderr } = await runKubectl({ program, ...place, args, env });
    return stdout + stderr;
  };
  const admin = (words: string) => output(cluster.kubectl("admin", "-n", namespace, ...words.split(" ")));
  await createNamespace(cluster, namespace);
  for (const words of [
    `create namespace ${namespace}-grants`,
    "create serviceaccount bot",
    `create clusterrolebinding ${namespace} --clusterrole=cluster-admin --serviceaccount=${namespace}:bot --group=oidc:operators`,
    `create clusterrole ${namespace} --verb=get,create --resource=pods,pods/exec --resource-name=idle`,
    "create deployment web --image=registry.test/app:v1",
    ...["idle", "other"].map(
      (name) => `run ${name} --image=registry.test/app:v1 --overrides={"spec":{"schedulerName":"none"}}`,
    ),
    "rollout status deployment/web",
  ])
    await admin(words);
  const [web, host] = (
    await admin("get pods -l app=web -o jsonpath={.items[0].metadata.name},{.items[0].status.hostIP}")
  ).split(",");
  assert.equal(host, "127.0.0.1", "an admitted stream would make the API server dial this address");

  const kubeconfig = join(directory, "kubeconfig");
  const token = (await admin("create token bot")).trim();
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config: withSettings });
  t.after(async () => {
    const kinds = "validatingadmissionpolicybinding,validatingadmissionpolicy,validatingwebhookconfiguration";
    await admin(`delete --ignore-not-found ${kinds} countersign exec.countersign`);
    await admin(`delete clusterrolebinding ${namespace}`);
    await cluster.stop();
  });
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["operators"])],
    [ben, linkOf("ben@acme.example", ["operators"])],
    [dev, linkOf("dev@acme.example")],
  ]);
  const bot = await place.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit });

  /** Asks for a stream as a cluster admin under this name. It is cheaper than kubectl, and upgrades nothing. */
  const connect = async (path: string, user = "mallory", { group = "none", request = "" } = {}) => {
    const headers = {
      authorization: `Bearer ${cluster.tokenOf("admin")}`,
      "impersonate-user": user,
      "impersonate-group": ["system:masters", group],
      ...(request !== "" && { "impersonate-extra-countersign.dev%2frequest": request }),
    };
    const [response] = await once(get(`${cluster.server}${pods}/${path}`, { ca: cluster.caPem, headers }), "response");
    return `${response.headers.warning ?? ""} ${JSON.parse(await text(response)).message}`;
  };
  const exec = "idle/exec?command=true&stdout=true";
  const waitFor = (expected: RegExp) =>
    until({ what: `an answer with ${expected}`, withinMs: 30_000 }, async () => {
      assert.match(await connect(exec), expected);
      return true;
    });
  const enforce = async (...flags: string[]) => {
    const common = [
      "--config",
      place.configFile,
      "--enforce",
      namespace,
      "--exempt",
      "test-bed:kwok,velero",
      `--bot=${namespace}/bot`,
    ];
    const items = await printedRights([...common, "--refuse-exec", ...flags]);
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    await output(cluster.kubectlWithInput("admin", list, "apply", "-f", "-"));
  };
  const target = `production:${namespace}/pod/${web}`;
  const assertKubectlRefused = async (by: RegExp) => {
    for (const isWebSocket of ["true", "false"])
      for (const [words, hint] of [
        [
          ["exec", web, "--", "printf", 'a "$b" \\', "", "because"],
          `/ops exec ${target} --container app -- printf 'a "$b" \\' '' 'because'\n`,
        ],
        [`attach ${web}`, `/ops logs ${target} --container app\n`],
        [`port-forward ${web} --address 127.0.0.1 :80`, "/ops reach FROM TO:PORT\n"],
      ]) {
        const env = { KUBECTL_REMOTE_COMMAND_WEBSOCKETS: isWebSocket, KUBECTL_PORT_FORWARD_WEBSOCKETS: isWebSocket };
        const printed = await kubectl(words, env);
        assert.match(printed, by);
        assert.ok(printed.includes(hint), printed);
      }
    assert.match(await connect("idle/proxy/"), /\/ops reach/);
    for (const query of ["command=it%27s", "command=a%0Ab", "command=sh&stdin=true", "stdout=true"])
      assert.match(await connect(`idle/exec?${query}`), /\/pod\/idle -- COMMAND/, query);
    assert.match(await connect(exec, "system:serviceaccount:kube-system:default"), by);
    assert.match(await connect(exec, "velero"), passed);
  };
  const grant = async (flags = "") => {
    const command = `grant <@${dev}> shell on ${namespace} for 15m${flags} because of an alarm`;
    return requestIn(await requestAndComplete(place, ana, command));
  };
  const holder = "oidc:dev@acme.example";
  const approved = { group: "countersign:approved:exec", request: "r-4k7m2qx" };

  await t.test("--warn lets the stream pass, and names the command", async () => {
    await enforce("--warn");
    await waitFor(/Type \/ops exec .* -- true.* does not have a host assigned/);
  });

  await t.test(
    "Guarantee (delivery): With --refuse-exec, the cluster refuses even an admin's kubectl exec, attach, port-forward and debug, by WebSocket and SPDY",
    async () => {
      await enforce();
      await waitFor(/denied request/);
      await assertKubectlRefused(/ValidatingAdmissionPolicy 'exec.countersign'/);
      assert.match(await kubectl(`debug ${web} --image=busybox -- true`), /must be approved in Slack/);
      // kubectl falls back to SPDY after a refused WebSocket, which is a GET.
      await until({ what: "refusals by both protocols", withinMs: 10_000 }, async () => {
        const refused = (await cluster.auditEvents())
          .filter(({ objectRef, responseStatus }) => objectRef?.name === web && responseStatus?.code === 403)
          .map(({ verb, objectRef }) => `${verb} ${objectRef.subresource}`);
        for (const stream of ["exec", "attach", "portforward"])
          assert.ok(refused.includes(`get ${stream}`) && refused.includes(`create ${stream}`), refused.join());
        return true;
      });
    },
  );

  await t.test("without the webhook, only exec passes, and only with its approved group and a request", async () => {
    assert.match(await connect(exec, "ana", approved), passed);
    assert.match(await connect(exec, accountUser, { request: approved.request }), passed);
    for (const [path, user, more] of [
      [exec, "ana", { ...approved, group: "countersign:approved:scale" }],
      [exec, "ana", { group: approved.group }],
      [exec, accountUser, {}],
      ["idle/attach?stdout=true", "ana", approved],
      ["idle/portforward", "ana", approved],
    ])
      assert.match(await connect(path, user, more), /denied request/, JSON.stringify([path, user, more]));
    const id = await grant();
    assert.match(await connect(exec, holder), /denied request/);
    assert.match(await sendCommand(place, ana, `revoke ${id}`), /is revoked/);
  });

  const validity = validAround(new Date());
  const authority = newAuthority("test", validity);
  const leaf = issue(authority, { commonName: "ingress", use: "server", ips: ["127.0.0.1"] }, validity);
  let intercept = (_review: object, forward: () => Promise<string>) => forward();
  const ingress = createServer({ key: leaf.keyPem, cert: leaf.certificatePem }, async (request, response) => {
    const body = await text(request);
    const url = `http://127.0.0.1:${bot.port}/admission/production`;
    await intercept(JSON.parse(body).request, async () => (await fetch(url, { method: "POST", body })).text()).then(
      (answer) => response.writeHead(200, { "content-type": "application/json" }).end(answer),
      () => response.writeHead(502).end(),
    );
  });
  await once(ingress.listen(0, "127.0.0.1"), "listening");
  t.after(() => ingress.close().closeAllConnections());
  const byWebhook = /webhook "streams.countersign.dev" denied/;

  await t.test("the webhook refuses the same, with the same hints", async () => {
    const ca = join(directory, "ca.pem");
    writeFileSync(ca, authority.certificatePem);
    await enforce("--webhook", `https://127.0.0.1:${ingress.address().port}`, "--webhook-ca", ca);
    await waitFor(byWebhook);
    await assertKubectlRefused(byWebhook);
    assert.match(await connect(exec, "ana", approved), byWebhook);
  });

  await t.test("the bot's command is admitted once, and meanwhile no other command, pod or container", async () => {
    const answers: Record<string, string> = {};
    let asked = 0;
    intercept = async ({ userInfo, operation }, forward) => {
      if (operation !== "CONNECT" || userInfo.username !== "oidc:ana@acme.example") return forward();
      asked += 1;
      const caller = { ...approved, request: userInfo.extra["countersign.dev/request"][0] };
      const same = `${web}/exec?container=app&command=printf&command=a+b&stdout=true&stderr=true`;
      const attempt = (path: string) => connect(path, "mallory", caller);
      [answers.command, answers.pod, answers.container, answers.stdin] = await Promise.all(
        [`${same}&command=c`, same.replace(web, "idle"), same.replace("=app", "=other"), `${same}&stdin=true`].map(
          attempt,
        ),
      );
      const answer = await forward();
      answers.again = await attempt(same);
      answers.bot = JSON.stringify(JSON.parse(answer).response.allowed);
      return answer;
    };
    const reply = await sendCommand(place, ana, `exec ${target} because of an alarm -- printf 'a b'`);
    await until({ what: `the bot's call after “${reply}”`, withinMs: 30_000 }, async () => answers.bot);
    const { bot: allowed, ...others } = answers;
    assert.equal(allowed, "true");
    for (const [what, answer] of Object.entries(others)) assert.match(answer, byWebhook, what);
    await until({ what: "the answer to the bot", withinMs: 30_000 }, async () =>
      (await cluster.auditEvents()).find(
        ({ impersonatedUser, objectRef, responseStatus }) =>
          impersonatedUser?.username === "oidc:ana@acme.example" &&
          objectRef?.name === web &&
          objectRef.subresource === "exec" &&
          responseStatus?.code !== 403,
      ),
    );
    assert.equal(asked, 1);
  });

  await t.test(
    "Guarantee (access): Where exec is refused, a grant's holder passes only with the rights of the grant, and only while it is active",
    async () => {
      const id = await grant();
      assert.match(await kubectl(`exec idle --as=${holder} -- true`), passed);
      for (const path of [exec.replace("idle", "other"), "idle/attach?stdout=true", "idle/portforward"])
        assert.match(await connect(path, holder), byWebhook, path);
      assert.match(await connect(exec), byWebhook);
      assert.match(await sendCommand(place, ana, `revoke ${id}`), /is revoked/);
      // As a cluster admin, the holder still has the right.
      assert.match(await connect(exec, holder), byWebhook);
    },
  );

  await t.test("a pasted line gets a grant that passes, even for somebody who has its rights already", async () => {
    const offer = await sendCommand(place, ana, `kubectl exec -it idle -n ${namespace} -- sh`);
    const [command = offer] = /grant me shell .*"/.exec(offer) ?? [];
    const card = await requestAndComplete(place, ana, `${command} because of an alarm`);
    const direct = await place.slack.waitForMessage((message) => messageText(message).includes("Run this"));
    assert.match(messageText(direct), /admits pods\/exec while the bot runs.*neither recorded nor cut/s);
    const [, words] = /kubectl (.*)/.exec(messageText(direct));
    intercept = (_review, forward) => forward();
    assert.match(await kubectl(`--as=oidc:ana@acme.example ${words}`), passed);
    assert.match(await sendCommand(place, ana, `audit ${requestIn(card)}`), /report of\s+exec in pod \S+idle/);
    assert.match(await sendCommand(place, ana, `revoke ${requestIn(card)}`), /is revoked/);
  });

  await t.test("a token grant passes as its account, but not while the bot is down", async () => {
    const id = await grant(" --as token");
    const file = join(directory, "handed-over.kubeconfig");
    writeFileSync(file, (await bot.handOverKubeconfig(id, dev)).kubeconfig, { mode: 0o600 });
    const withToken = () => kubectl(`--kubeconfig ${file} --context ${id} exec idle -- true`);
    assert.match(await withToken(), passed);
    assert.match(await connect(exec, holder), byWebhook);
    await place.stopBot();
    assert.match(await withToken(), /failed calling webhook "streams.countersign.dev"/);
    assert.match(await connect(exec, "velero"), passed);
  });

  await t.test("a webhook that lacks the namespace, is made optional or is deleted opens nothing", async () => {
    const hook = "validatingwebhookconfiguration exec.countersign";
    const path = "/webhooks/0/namespaceSelector/matchExpressions/0/values/0";
    const select = (value: string) =>
      admin(`patch ${hook} --type=json -p ${JSON.stringify([{ op: "replace", path, value }])}`);
    await select("elsewhere");
    await waitFor(/denied request: Commands in pods/);
    await select(namespace);
    await waitFor(/failed calling webhook/);
    await admin(`patch ${hook} --type=json -p [{"op":"replace","path":"/webhooks/0/failurePolicy","value":"Ignore"}]`);
    await waitFor(/denied request: Commands in pods/);
    await admin(`delete ${hook}`);
    await waitFor(/no params found/);
  });
});

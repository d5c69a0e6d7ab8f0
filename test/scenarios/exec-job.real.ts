// Tests commands in Jobs and ephemeral containers on a real API server, with the printed RBAC and the webhook.
// The nodes run nothing, so the test writes the statuses that a kubelet would.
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
import { approve, idOf, messageText, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { waitForProgress, withFreeCommands } from "../support/pod-commands.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

const namespace = "exec-job";
const rules = [
  { name: "all", when: { actions: ["read", "own", "change"] }, allow: true },
  { name: "commands", when: { verbs: "exec", risks: "free-command" }, approvals: { count: 1, from: "payments-leads" } },
];

const asList = (items: readonly unknown[]) => JSON.stringify({ apiVersion: "v1", kind: "List", items });

function deployment(name: string, annotations: object) {
  const labels = { app: name };
  const container = (own: string, port: number) => ({
    name: own,
    image: "registry.test/app:v1",
    args: ["serve"],
    ports: [{ name: own, containerPort: port }],
    livenessProbe: { tcpSocket: { port: own } },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
  });
  const securityContext = { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } };
  const spec = { securityContext, containers: [container("app", 8080), container("proxy", 5432)] };
  const template = { metadata: { labels, annotations }, spec };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template },
  };
}

test("commands in an enforced namespace of the restricted Pod Security level", async (t) => {
  const cluster = await startTestCluster();
  const kubectl = (words: string, ...more: string[]) =>
    output(cluster.kubectl("admin", "-n", namespace, ...words.split(" "), ...more));
  const list = async (words: string) => JSON.parse(await kubectl(`get ${words} -o json`)).items;
  const send = (manifest: string, ...flags: string[]) =>
    output(cluster.kubectlWithInput("admin", manifest, "apply", ...flags, "-f", "-"));
  const setStatus = (pod: string, status: object) =>
    kubectl(`patch pod ${pod} --subresource=status --type=merge -p`, JSON.stringify({ status }));
  const eventually = <T>(what: string, check: () => Promise<T | undefined>) => until({ what, withinMs: 60_000 }, check);
  await createNamespace(cluster, namespace);
  await kubectl(`label namespace ${namespace} pod-security.kubernetes.io/enforce=restricted`);
  await send(
    asList([deployment("web", {}), deployment("held", { "countersign.test/fate": "by-hand" })]),
    "-n",
    namespace,
  );
  await kubectl("expose deployment/held --port=8080");
  await kubectl("create serviceaccount bot");
  await kubectl("create rolebinding people --clusterrole=view --group=oidc:readers");
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "kubeconfig");
  const token = (await kubectl("create token bot")).trim();
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const open = withFreeCommands(rules, ["registry.test/busybox:1"]);
  const config = (file: string) => open(withMapping(file).replace("http:\n", "http:\n  admissionWebhook: true\n"));
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  t.after(async () => {
    await kubectl(
      "delete --ignore-not-found validatingadmissionpolicybinding,validatingwebhookconfiguration countersign",
    );
    await cluster.stop();
  });
  const print = async (...flags: string[]) => asList(await printedRights(["--config", place.configFile, ...flags]));
  const rights = await print("--namespaces", namespace, "--bot", `${namespace}/bot`);
  // Under names of its own: other tests share the cluster.
  await send(rights.replaceAll(/(?<!"kind":"Group",)"name":"countersign/g, '"name":"exec-job-test'));
  const links = new Map(
    [ana, ben].map((id, index) => [id, linkOf(`${["ana", "ben"][index]}@acme.example`, ["readers"])]),
  );
  const { port } = await place.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit });

  const validity = validAround(new Date());
  const authority = newAuthority("test", validity);
  const leaf = issue(authority, { commonName: "ingress", use: "server", ips: ["127.0.0.1"] }, validity);
  const review = async (body: string) =>
    (await fetch(`http://127.0.0.1:${port}/admission/production`, { method: "POST", body })).text();
  const verdicts: string[] = [];
  const ingress = createServer({ key: leaf.keyPem, cert: leaf.certificatePem }, async (request, response) => {
    const body = await text(request);
    const { operation, resource } = JSON.parse(body).request;
    // The same write with another command, or the deletion of another Job.
    const altered =
      operation === "DELETE" ? body.replaceAll("held-exec", "other") : body.replaceAll("migrate", "other");
    const answers = [await review(altered), await review(body)];
    verdicts.push(`${operation} ${resource.resource} ${answers.map((one) => JSON.parse(one).response.allowed)}`);
    response.writeHead(200, { "content-type": "application/json" }).end(answers[1]);
  });
  await once(ingress.listen(0, "127.0.0.1"), "listening");
  t.after(() => ingress.close().closeAllConnections());
  writeFileSync(join(directory, "ca.pem"), authority.certificatePem);
  const webhook = [
    "--webhook",
    `https://127.0.0.1:${ingress.address().port}`,
    "--webhook-ca",
    join(directory, "ca.pem"),
  ];
  await send(await print("--enforce", namespace, "--exempt", "test-bed:kwok", ...webhook));
  await kubectl("rollout status deployment/web");
  const run = async (words: string) => {
    const card = await requestChange(place, ana, `exec ${namespace}/${words} -- migrate`);
    await approve(place, ben, card);
    return card;
  };

  await t.test("a Job's exit code is the result, and the Job is then deleted", async () => {
    assert.match(await waitForCardText(place, await run("web --job"), /is done|failed|unknown/), /Exit code 0/);
    await eventually("the Job's deletion", async () => (await list("jobs")).length === 0 || undefined);
  });

  await t.test("a Job's pod is not adopted and is no ready endpoint, and cancel removes it", async () => {
    const card = await run("held --job");
    const selected = `pods -l countersign.dev/command=${idOf(card)}`;
    const { metadata, spec } = await eventually("the pod", async () => (await list(selected))[0]);
    const state = { running: { startedAt: new Date().toISOString() } };
    await setStatus(metadata.name, {
      phase: "Running",
      podIP: "10.9.9.9",
      podIPs: [{ ip: "10.9.9.9" }],
      containerStatuses: [{ name: "app", image: "a", imageID: "", ready: false, restartCount: 0, state }],
    });
    await waitForProgress(place, card, /running for/);
    assert.deepEqual(spec.readinessGates, [{ conditionType: "countersign.dev/never-ready" }]);
    assert.doesNotMatch(await kubectl("get endpointslices -o jsonpath={..conditions.ready}"), /true/);
    const [{ metadata: now }] = await list(selected);
    assert.deepEqual([now.labels.app, now.ownerReferences.length, now.ownerReferences[0].kind], ["held", 1, "Job"]);
    await sendCommand(place, ana, `cancel ${idOf(card)}`);
    const isStopped = () => place.slack.directMessages(ana).find((one) => messageText(one).includes("is stopped"));
    await place.slack.waitUntil(isStopped, "the Job's end", 60_000);
    assert.deepEqual([await list(selected), await list("jobs")], [[], []]);
  });

  await t.test("the restricted level admits the ephemeral container, and its exit code is the result", async () => {
    const card = await run("web --image busybox");
    await waitForProgress(place, card, /waits to start/);
    const [{ metadata, spec }] = await list("pods -l app=web");
    const [{ name, image, command, targetContainerName }] = spec.ephemeralContainers;
    assert.deepEqual([name, command, targetContainerName], [`countersign-${idOf(card)}`, ["migrate"], "app"]);
    const time = new Date().toISOString();
    const state = { terminated: { exitCode: 3, reason: "Error", startedAt: time, finishedAt: time } };
    await setStatus(metadata.name, {
      ephemeralContainerStatuses: [{ name, image, imageID: "", ready: false, restartCount: 0, state }],
    });
    assert.match(await waitForCardText(place, card, /failed/), /Exit code 3/);
  });

  await t.test("the webhook admitted each approved write, and no other", () => {
    for (const write of ["CREATE jobs", "DELETE jobs", "UPDATE pods"])
      assert.ok(verdicts.includes(`${write} false,true`), verdicts.join("\n"));
  });
});

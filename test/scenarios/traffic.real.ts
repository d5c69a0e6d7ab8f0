// Tests switches and canaries on a real API server with the real CRDs, as a read-only user. No proxy runs.

import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { galleryService, storefront } from "../../demo/cluster/seed/storefront.ts";
import { filesOfModule } from "../cluster/operator-crds.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { enforceByWebhook, withWebhook } from "../support/admission.ts";
import { galleryMetrics, waitForCanaryText } from "../support/canaries.ts";
import { requestAndComplete, sendCommand } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { jumpWhenIdle, noRateLimit, startApprovedRun } from "../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

const namespace = "storefront";

let cluster: TestCluster;
before(async () => {
  cluster = await startTestCluster();
});
after(async () => await cluster.stop());

const there = (...args: readonly string[]) => output(cluster.kubectl("admin", "-n", namespace, ...args));
const send = (text: string, ...args: readonly string[]) =>
  output(cluster.kubectlWithInput("admin", text, ...args, "-f", "-"));
/** With names of its own: other tests share the cluster. */
const apply = (items: readonly unknown[]) =>
  send(
    JSON.stringify({ apiVersion: "v1", kind: "List", items }).replaceAll(
      /"name":"countersign(:acts)?"/g,
      `"name":"${namespace}$1"`,
    ),
    "apply",
  );

async function install(): Promise<void> {
  const istio = await filesOfModule("istio", "istio.io/api", ["kubernetes/customresourcedefinitions.gen.yaml"]);
  const crds = [
    ...istio
      .split(/^---\n/m)
      .filter((one) => /^ {2}name: (virtualservices|destinationrules|peerauthentications)\./m.test(one)),
    await filesOfModule("gateway-api", "sigs.k8s.io/gateway-api", [
      "config/crd/standard/gateway.networking.k8s.io_httproutes.yaml",
    ]),
  ].join("---\n");
  await send(crds, "apply", "--server-side");
  await send(crds, "wait", "--for=condition=Established");
  await createNamespace(cluster, namespace);
  const backendRefs = [
    { name: "blue", port: 80 },
    { name: "green", port: 80, weight: 0 },
  ];
  await apply([
    ...storefront("oidc:shifters").slice(1),
    ...[galleryService("blue", { version: "v1" }), galleryService("green", { version: "v2" })],
    {
      apiVersion: "gateway.networking.k8s.io/v1",
      kind: "HTTPRoute",
      metadata: { name: "front", namespace },
      spec: { parentRefs: [{ name: "edge" }], rules: [{ backendRefs }] },
    },
  ]);
  await there("wait", "deployment", "--all", "--for=condition=Available", "--timeout=90s");
  await there("create", "serviceaccount", "bot");
}

/** As a gateway's controller does. */
async function accept(): Promise<void> {
  const observedGeneration = Number(await there("get", "httproute/front", "-o=jsonpath={.metadata.generation}"));
  const usual = { status: "True", message: "", observedGeneration, lastTransitionTime: new Date().toISOString() };
  const conditions = ["Accepted", "ResolvedRefs"].map((type) => ({ ...usual, type, reason: type }));
  const status = { parents: [{ parentRef: { name: "edge" }, controllerName: "acme.example/edge", conditions }] };
  await there("patch", "httproute/front", "--subresource=status", "--type=merge", "-p", JSON.stringify({ status }));
}

test("a Service switches, an Istio canary passes, and a Gateway API canary waits for its gateway and goes back", async (t) => {
  await install();
  const token = (await there("create", "token", "bot")).trim();
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "bot.kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const { metrics, config: withMetrics } = await galleryMetrics(t);
  const config = (text: string) =>
    withWebhook(withMapping(withMetrics(text))).replace("[readers, operators]", "[shifters]");
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  const rights = await printedRights([
    "--config",
    place.configFile,
    "--namespaces",
    namespace,
    "--bot",
    `${namespace}/bot`,
  ]);
  await apply(rights.filter((one) => /^countersign(:acts|:approved:(canary|switch))?$/.test(one.metadata.name)));
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["shifters"])],
    [ben, linkOf("ben@acme.example", ["shifters"])],
  ]);
  const clock = new JumpClock();
  const { port } = await place.startBot({ wrapDirectory: linkedPeople(links), clock, pace: noRateLimit });
  await enforceByWebhook(t, cluster, { namespace, port });
  const nextStep = () => jumpWhenIdle(place, clock, () => 20_000);

  assert.match(
    await requestAndComplete(place, ana, "switch storefront/thumbnails version=v2"),
    /2 ready pods of the new version and 0 others/,
  );

  assert.match(await sendCommand(place, ana, "canary storefront/front green"), /would go back.*has not accepted/);
  await accept();
  const gateway = await startApprovedRun(place, "canary storefront/front green --steps 10,100 --every 20s");
  const istio = await startApprovedRun(place, "canary storefront/gallery v2 --steps 10,100 --every 20s");
  for (const state of [/Step 1 of 2/, /Step 2 of 2/]) {
    await waitForCanaryText(place, istio, state);
    await nextStep();
  }
  await waitForCanaryText(place, istio, /Passed/);
  await waitForCanaryText(place, gateway, /Step 1 of 2.*has not confirmed the current weights/);
  await accept();
  await waitForCanaryText(place, gateway, /The limit is 1%/);
  await nextStep();
  await waitForCanaryText(place, gateway, /Step 2 of 2/);
  metrics.are = "failing";
  await accept();
  await waitForCanaryText(place, gateway, /Went back at 100%.*blue 1, green 0/);
  assert.match(
    await sendCommand(place, ana, "traffic storefront"),
    /blue 100%, green 0%.*v1 0%, gallery\/v2 100%.*STRICT/s,
  );

  const patches = (await cluster.auditEvents()).filter(
    ({ user, verb }) => verb === "patch" && user.username === `system:serviceaccount:${namespace}:bot`,
  );
  assert.deepEqual(
    new Set(patches.map(({ objectRef, impersonatedUser }) => `${objectRef?.resource} ${impersonatedUser?.username}`)),
    new Set(["services", "httproutes", "virtualservices"].map((resource) => `${resource} oidc:ana@acme.example`)),
  );
});

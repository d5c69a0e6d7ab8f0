// Runs the Flux contract against the real controllers, as a read-only user with printed RBAC.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { serveRepositories, startFlux } from "../cluster/flux.ts";
import { startTestCluster } from "../cluster/start.ts";
import { output } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { oneApproval } from "../support/chat.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";
import { fluxContract, fluxNamespaces, namespacesAndRights } from "./flux.ts";

/** The API server rejects a key with a space, so Helm stores a failed release whose error quotes it. */
const template = `apiVersion: v1
kind: ConfigMap
metadata: { name: chat }
data: { {{ (lookup "v1" "ConfigMap" "teams" "failure").data.why | default "fine" | quote }}: "" }
`;

test("the real Flux", async (t) => {
  const cluster = await startTestCluster({ name: "flux", environment: { ...process.env, TEST_KUBECONFIG: "" } });
  const flux = await startFlux(t, cluster);
  const repositories = await serveRepositories(t);
  const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));
  const put = (object: unknown) =>
    output(cluster.kubectlWithInput("admin", JSON.stringify(object), "apply", "-f", "-"));
  await put({ apiVersion: "v1", kind: "List", items: namespacesAndRights });
  await admin("-n", "flux-system", "create", "serviceaccount", "bot");
  const token = (await admin("-n", "flux-system", "create", "token", "bot")).trim();
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "bot.kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const config = (text: string) => `${withMapping(oneApproval(text))}limits: { commandsPerMinute: 1000 }\n`;
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  t.after(() => cluster.stop());
  const where = ["--namespaces", fluxNamespaces.join(), "--bot", "flux-system/bot"];
  const rights = await printedRights(["--config", place.configFile, ...where]);
  const items = rights.filter((one) => /^countersign(:acts|:approved:sync)?$/.test(one.metadata.name));
  await put({ apiVersion: "v1", kind: "List", items });
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["readers"])],
    [ben, linkOf("ben@acme.example", ["readers"])],
  ]);
  await place.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit });
  await fluxContract(t, {
    ...repositories,
    place,
    commit: (deployments) =>
      repositories.commit(
        Object.fromEntries(Object.entries(deployments).map(([path, one]) => [`${path}/deployment.yaml`, one])),
      ),
    publish: (chart, version) => repositories.publish(chart, version, template),
    failUpgrades: (why) =>
      put({
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { namespace: "teams", name: "failure" },
        data: { why: why ?? "" },
      }),
    put,
    edit: (kind, namespace, name, patch) =>
      admin("-n", namespace, "patch", kind, name, "--type=merge", "-p", JSON.stringify(patch)),
    get: async (kind, namespace, name) => JSON.parse(await admin("-n", namespace, "get", kind, name, "-o", "json")),
  }).catch(async (cause) => {
    throw new Error(await flux.logs(), { cause });
  });
  const writers = (await cluster.auditEvents())
    .filter(({ user, verb }) => user.username === "system:serviceaccount:flux-system:bot" && verb === "patch")
    .map(({ impersonatedUser }) => impersonatedUser?.username);
  assert.deepEqual([...new Set(writers)], ["oidc:ana@acme.example"]);
});

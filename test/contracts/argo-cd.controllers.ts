// Runs the Argo CD contract against the real controller and repo server, as a read-only user with printed RBAC.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { repository } from "../../demo/gitops/seed.ts";
import { createRepository, installArgoCd } from "../cluster/argo-cd.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { oneApproval } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";
import { appReaders, argoContract, onlyDefaultProject } from "./argo-cd.ts";

/** In an earlier wave, so that a sync takes several passes and resumes from its stored state. */
const settings = {
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "settings", annotations: { "argocd.argoproj.io/sync-wave": "-1" } },
};

test("the real Argo CD", async (t) => {
  const cluster = await startTestCluster();
  const directory = mkdtempSync(join(tmpdir(), "countersign-argo-"));
  const argo = await installArgoCd(t, cluster, { directory });
  const commits = repository["apps/website"].map(({ deployment }) => ({
    "apps/website/deployment.json": deployment,
    "apps/website/settings.json": settings,
  }));
  const { repoURL, revisions } = await createRepository(join(directory, "deploy"), commits);
  const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));
  const put = (object: unknown) =>
    output(cluster.kubectlWithInput("admin", JSON.stringify(object), "apply", "-f", "-"));
  await createNamespace(cluster, "marketing");
  await admin("-n", "argocd", "create", "serviceaccount", "bot");
  const token = (await admin("-n", "argocd", "create", "token", "bot")).trim();
  const kubeconfig = join(directory, "bot.kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const config = (text: string) => `${withMapping(oneApproval(text))}limits: { commandsPerMinute: 1000 }\n`;
  const place = await startBotEnv(t, {
    directory: mkdtempSync(join(directory, "bot-")),
    kubeconfig,
    context: "bot",
    config,
  });
  t.after(() => cluster.stop());
  const rights = await printedRights([
    "--config",
    place.configFile,
    "--namespaces",
    "argocd,marketing",
    "--bot",
    "argocd/bot",
  ]);
  const needed = rights.filter((one) => /^countersign(:acts|:approved:sync)?$/.test(one.metadata.name));
  await put({
    apiVersion: "v1",
    kind: "List",
    items: [...needed.map(onlyDefaultProject), ...appReaders("oidc:readers")],
  });
  const link = linkOf("ana@acme.example", ["readers"]);
  const links = new Map([
    [ana, link],
    [ben, linkOf("ben@acme.example", ["readers"])],
  ]);
  const clock = new JumpClock();
  const startBot = () => place.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit, clock });
  await startBot();
  await argoContract(t, {
    place,
    clock,
    repoURL,
    revisions,
    put,
    edit: (kind, name, patch) =>
      admin("-n", "argocd", "patch", kind, name, "--type=merge", "-p", JSON.stringify(patch)),
    get: async (kind, namespace, name) => JSON.parse(await admin("-n", namespace, "get", kind, name, "-o", "json")),
    startController: argo.startController,
    async restartBot(meanwhile) {
      await place.stopBot();
      meanwhile();
      await startBot();
    },
    setLinked: (isLinked) => void (isLinked ? links.set(ana, link) : links.delete(ana)),
  }).catch(async (cause) => {
    throw new Error(await argo.logs(), { cause });
  });
  const writers = (await cluster.auditEvents())
    .filter(({ user, verb }) => user.username === "system:serviceaccount:argocd:bot" && verb === "patch")
    .map(({ impersonatedUser }) => impersonatedUser?.username);
  assert.deepEqual([...new Set(writers)], ["oidc:ana@acme.example"]);
});

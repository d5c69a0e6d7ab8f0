// Tests the GitOps verbs on a real API server with the real CRDs, as a read-only user with the printed RBAC.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { appRights, sampleApps, surroundings } from "../../demo/gitops/seed.ts";
import { startControllers } from "../../demo/gitops/start.ts";
import { filesOfModule } from "../cluster/operator-crds.ts";
import { startTestCluster } from "../cluster/start.ts";
import { output, type TestCluster } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { oneApproval } from "../support/chat.ts";
import { gitOpsStory } from "../support/gitops-story.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

let cluster: TestCluster;
before(async () => {
  cluster = await startTestCluster();
});
after(() => cluster.stop());

const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));
const send = (text: string, ...args: readonly string[]) =>
  output(cluster.kubectlWithInput("admin", text, ...args, "-f", "-"));

/** Under names of its own: other tests share the cluster. */
const apply = (items: readonly unknown[]) =>
  send(
    JSON.stringify({ apiVersion: "v1", kind: "List", items }).replaceAll(
      /(?<!"kind":"Group",)"name":"countersign/g,
      '"name":"gitops',
    ),
    "apply",
  );

test("Argo CD's and Flux's real schemas take each write, and the API server sees the person", async (t) => {
  const crds = [
    await filesOfModule("gitops", "github.com/argoproj/argo-cd/v3", [
      "manifests/crds/application-crd.yaml",
      "manifests/crds/appproject-crd.yaml",
    ]),
    await filesOfModule("gitops", "github.com/fluxcd/kustomize-controller", [
      "config/crd/bases/kustomize.toolkit.fluxcd.io_kustomizations.yaml",
    ]),
    await filesOfModule("flux", "github.com/fluxcd/source-controller", [
      "config/crd/bases/source.toolkit.fluxcd.io_gitrepositories.yaml",
    ]),
  ].join("---\n");
  await send(crds, "apply", "--server-side");
  await send(crds, "wait", "--for=condition=Established");
  await apply([...surroundings, ...sampleApps, ...appRights("oidc:deployers", ["get", "list"])]);
  const errors: unknown[] = [];
  t.after((await startControllers(cluster.kubeconfig("admin"), 200, (error) => errors.push(error))).stop);
  await admin("-n", "argocd", "create", "serviceaccount", "bot");
  const token = (await admin("-n", "argocd", "create", "token", "bot")).trim();
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "bot.kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const config = (text: string) => withMapping(oneApproval(text)).replace("[readers, operators]", "[deployers]");
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  const rights = await printedRights([
    "--config",
    place.configFile,
    "--namespaces",
    "argocd,marketing",
    "--bot",
    "argocd/bot",
    "--watch-apps",
  ]);
  await apply(
    rights.filter((one) =>
      /^countersign(:acts|:approved:(sync|(un)?suspend|scale|rollback))?$/.test(one.metadata.name),
    ),
  );
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["deployers"])],
    [ben, linkOf("ben@acme.example", ["deployers"])],
  ]);
  await place.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit });

  await gitOpsStory(place, (kind) =>
    admin("-n", kind === "Deployment" ? "marketing" : "argocd", "get", kind, "website", "-o", "json"),
  );

  const writes = await until({ what: "five writes in the cluster's audit log", withinMs: 10_000 }, async () => {
    const found = (await cluster.auditEvents()).filter(
      ({ user, verb, requestURI, responseStatus }) =>
        user.username.endsWith(":argocd:bot") &&
        verb === "patch" &&
        !requestURI.includes("dryRun") &&
        responseStatus?.code === 200,
    );
    return found.length >= 5 ? found : undefined;
  });
  assert.deepEqual(
    writes.map((one) => one.impersonatedUser?.username),
    Array(5).fill("oidc:ana@acme.example"),
  );
  assert.deepEqual(errors, []);
});

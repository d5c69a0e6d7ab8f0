// Tests pasted lines of argocd for apps that have the names of other teams' workloads.
import assert from "node:assert/strict";
import { test } from "node:test";
import { definitions } from "../../demo/gitops/seed.ts";
import { readersOfApps } from "../cluster/company/argo-cd-apps.ts";
import { sendCommand } from "../support/chat.ts";
import { grantPrinted, startLinkedTestEnv } from "../support/linked.ts";
import { noRateLimit, withRunbooks } from "../support/runbooks.ts";
import { ana } from "../support/test-env.ts";

test("Guarantee (phrases): A line of argocd takes its workload from the app's own objects", async (t) => {
  const testEnv = await startLinkedTestEnv(t, { config: withRunbooks({}, []) });
  const { cluster } = testEnv;
  const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name: "argocd" } };
  const readers = readersOfApps("oidc:readers").filter(({ kind }) => kind !== "RoleBinding");
  for (const object of [...definitions, namespace, ...readers]) cluster.objects.put(JSON.parse(JSON.stringify(object)));

  const addApp = (name: string, server: string, workloads: readonly string[]) =>
    cluster.objects.put({
      apiVersion: "argoproj.io/v1alpha1",
      kind: "Application",
      metadata: { name, namespace: "argocd" },
      spec: { project: "default", destination: { server, namespace: "marketing" } },
      status: {
        resources: workloads.map((each) => ({ group: "apps", kind: "Deployment", namespace: "marketing", name: each })),
      },
    });
  const here = "https://kubernetes.default.svc";
  addApp("checkout", here, ["website"]);
  addApp("payments", here, ["website", "banner"]);
  addApp("cart", here, []);
  addApp("search", "https://far.example", ["website"]);
  await grantPrinted(cluster, testEnv.configFile, ["--namespaces", "argocd"]);
  await testEnv.startBot({ pace: noRateLimit });

  const expected = [
    ["actions run checkout restart --kind Deployment", /restart production:marketing\/deployment\/website/],
    ["logs checkout --tail 2", /logs production:marketing\/deployment\/website/],
    ["logs payments --kind Deployment --name website", /logs production:marketing\/deployment\/website/],
    ["actions run payments restart --resource-name banner", /restart production:marketing\/deployment\/banner/],
    ["actions run payments restart --all", /has 2 workloads/],
    ["actions run checkout restart --resource-name checkout", /lists no workload/],
    ["logs checkout --namespace shop", /lists no workload/],
    ["logs cart", /lists no workload/],
    ["logs search", /a cluster that the bot can't identify/],
    ["logs invoices", /no single app/],
  ] as const;
  for (const [line, says] of expected) assert.match(await sendCommand(testEnv, ana, `argocd app ${line}`), says, line);
});

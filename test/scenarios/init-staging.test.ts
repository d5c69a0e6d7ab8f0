// Tests with the whole bot that the rules which `init` writes for staging ask for approval of harm, and of nothing else.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parse, stringify } from "yaml";
import { seedApps } from "../../demo/gitops/start.ts";
import { runCli } from "../cli/capture.ts";
import { putRbac } from "../cli/init-env.ts";
import { object, workload } from "../dispatch/affected/objects.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { sendCommand } from "../support/chat.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { startSampleControllers } from "../support/sample-controllers.ts";
import { sendManifest } from "../support/send-manifest.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

function ledger(name: string, whenScaled: string) {
  const { metadata, spec } = workload(`shop/${name}`, { replicas: 2 });
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const { strategy: _, ...shared } = spec;
  const storage = {
    persistentVolumeClaimRetentionPolicy: { whenScaled, whenDeleted: "Retain" },
    volumeClaimTemplates: [{ metadata: { name: "books" }, spec: claim }],
  };
  return { apiVersion: "apps/v1", kind: "StatefulSet", metadata, spec: { ...shared, ...storage, serviceName: name } };
}

const backend = { service: { name: "cart", port: { number: 80 } } };
const backOffice = {
  apiVersion: "networking.k8s.io/v1",
  kind: "Ingress",
  metadata: { namespace: "shop", name: "back-office", annotations: { "auth.example/url": "https://login.example" } },
  spec: { rules: [{ host: "office.example", http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }] },
};

test("the starting policy for staging", async (t) => {
  const env = await startTestEnv(t);
  const { slack, cluster, directory } = env;
  const controllers = await startSampleControllers(cluster, seedApps(cluster, directory), () => undefined);
  t.after(() => controllers.stop());
  const rights = { ...object("v1", "ConfigMap", "argocd/argocd-cm"), data: { "admin.enabled": "false" } };
  for (const one of [ledger("kept", "Retain"), ledger("shed", "Delete"), backOffice, rights]) cluster.objects.put(one);

  const folder = temporaryDirectory(t);
  const flags = `--runs-on machine --policy one-approval --name staging --environment staging --jobs apply,delete --with argo-cd
    --engineers ana --approvers ben,chloe --approvals-channel platform-approvals
    --kubeconfig ${join(directory, "kubeconfig")} --config ${join(folder, "countersign.yaml")}`;
  const variables = { SLACK_BOT_TOKEN: slack.botToken, SLACK_APP_TOKEN: slack.appToken, SLACK_API_URL: slack.apiUrl };
  const { code, out, err } = await runCli(["init", "--no-input", ...flags.split(/\s+/)], variables);
  assert.equal(code, 0, out + err);

  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  putRbac(cluster, read("rbac-staging.yaml"));
  const { http, operations, dataDirectory } = parse(readFileSync(env.configFile, "utf8"));
  writeFileSync(env.configFile, stringify({ ...parse(read("countersign.yaml")), http, operations, dataDirectory }));
  await env.startBot({ pace: noRateLimit });
  await env.idle();

  const dryRun = (command: string): Promise<string> => sendCommand(env, ana, `${command} --dry-run`);

  for (const command of [
    "restart cart",
    "rollback checkout",
    "scale cart 1",
    "scale statefulset/kept 1",
    "set image cart cart=registry.example.com/cart:9.1.0",
    "set env cart LOG_LEVEL=debug",
    "delete pod/cart-0 -n shop",
    "annotate ingress back-office -n shop owner=finance",
    "sync website",
    "suspend website for 1h",
  ])
    await t.test(`${command} runs at once`, async () => {
      assert.match(await dryRun(command), /would run at once/);
    });

  const shedding = JSON.stringify({ spec: { persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" } } });
  for (const [command, rule] of [
    [`patch statefulset kept -n shop -p '${shedding}'`, "harm"],
    ["scale statefulset/shed 1", "harm"],
    ["scale statefulset/shed 0", "harm"],
    [`patch service cart -n shop -p '{"spec":{"selector":{"app":"typo"}}}'`, "harm"],
    ["delete pods -l app.kubernetes.io/name=cart -n shop", "harm"],
    ["annotate ingress back-office -n shop auth.example/url-", "harm"],
    ["set config argocd-cm -n argocd admin.enabled=true", "tool-namespaces"],
  ])
    await t.test(`${command} needs approval`, async () => {
      assert.match(await dryRun(command), new RegExp(`1 approval from approvers \\(rules? staging-${rule}`));
    });

  await t.test("a new Job needs approval if it uses a Secret, as an old Deployment does", async () => {
    const applyJob = (variables: readonly object[]): Promise<string> => {
      const template = {
        spec: { restartPolicy: "Never", containers: [{ name: "job", image: "busybox:1", env: variables }] },
      };
      const job = object("batch/v1", "Job", "shop/once", { spec: { template } });
      return sendManifest(env, ana, { command: "apply --dry-run", manifest: job });
    };
    const pin = { name: "PIN", valueFrom: { secretKeyRef: { name: "bank", key: "pin", optional: true } } };
    assert.match(await applyJob([]), /would run at once/);
    assert.match(await applyJob([pin]), /1 approval from approvers \(rules? staging-harm/);
  });
});

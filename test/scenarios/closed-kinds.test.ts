// Tests with the whole bot that one refusal names all closed kinds of a manifest, and that its command opens them.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { logAgent, podOf, workloadOf } from "../approvals/risks/privilege-samples.ts";
import { putRbac } from "../cli/init-env.ts";
import { requestAndComplete, sendCommand } from "../support/chat.ts";
import { firstRun, initFolder, listOf, printedCommand } from "../support/run-init.ts";
import { sendManifest } from "../support/send-manifest.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

const rbacGroup = "rbac.authorization.k8s.io";
const object = (apiVersion: string, kind: string, more: object = {}, namespace = "shop") => ({
  apiVersion,
  kind,
  metadata: { name: "part", ...(namespace !== "" && { namespace }) },
  ...more,
});
const limits = object("v1", "LimitRange", { spec: { limits: [{ type: "Pod", max: { cpu: "4" } }] } });
const quota = object("v1", "ResourceQuota", { spec: { hard: { pods: "90" } } });
const storageClass = object("storage.k8s.io/v1", "StorageClass", { provisioner: "disks.example" }, "");
const asked = /Asked .* to approve/;

test("kinds that are closed after init", async (t) => {
  const env = await startTestEnv(t);
  const folder = initFolder(t, env, join(env.directory, "kubeconfig"));
  const install = async (): Promise<void> => {
    putRbac(env.cluster, folder.rbac());
    await folder.restartBot();
    await env.idle();
  };
  const send = (...items: readonly object[]) =>
    sendManifest(env, ana, { command: "apply", manifest: listOf(...items) });
  env.cluster.objects.put(workloadOf("DaemonSet", "logs", logAgent));
  await folder.run(`${firstRun} --jobs apply,delete`);
  await install();

  await t.test("a workload with a host mount is rolled back, and none gains one", async () => {
    await requestAndComplete(env, ana, "set image shop/daemonset/logs app=registry.test/app:v2");
    assert.match(await sendCommand(env, ana, "rollback shop/daemonset/logs"), asked);
    assert.match(
      await send(workloadOf("Deployment", "next", logAgent)),
      /may not gain privileges.*production-privileges/s,
    );
  });

  await t.test("the refusal names them all beside other errors, and its command opens them", async () => {
    const open = [workloadOf("Deployment", "next", podOf()), object("v1", "ServiceAccount"), object("v1", "Secret")];
    const answer = await send(...open, limits, storageClass, object("v1", "Service", { spec: { type: "Open" } }));
    assert.match(answer, /closed in production: limitranges and storageclasses\.storage\.k8s\.io\..*Document/s);
    assert.equal(printedCommand(answer), "init --add kind limitranges storageclasses.storage.k8s.io --namespaces shop");

    await folder.run(printedCommand(answer));
    await install();
    assert.match(await send(...open, limits, storageClass), asked);
  });

  await t.test("a kind that only RBAC closes is named with one that only the policy closes", async () => {
    env.cluster.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "later" } });
    const secret = object("v1", "Secret", {}, "later");
    env.cluster.objects.put(secret);
    await folder.run("rbac --write --kinds deployments.apps,resourcequotas");
    await install();

    assert.equal(printedCommand(await send(quota)), "init --add kind resourcequotas --namespaces shop");
    const changed = { ...secret, stringData: { key: "another value" } };
    const command = printedCommand(await send(quota, changed));
    assert.equal(command, "init --add kind resourcequotas secrets --namespaces shop,later");
    await folder.run(command);
    await install();
    assert.match(await send(quota, changed), asked);
  });

  await t.test("no command is offered against a denial", async () => {
    const protectedSecret = await send(object("v1", "Secret", {}, "kube-system"));
    assert.match(protectedSecret, /could reach kube-system/);

    const config = folder.readConfig();
    config.policy.rules.push({ name: "no-roles", when: { kinds: `role.${rbacGroup}` }, deny: "Roles come from Git." });
    folder.writeConfig(config);
    await install();
    const role = await send(object(`${rbacGroup}/v1`, "Role"));
    assert.match(role, /Roles come from Git/);
    assert.doesNotMatch(protectedSecret + role, /--add kind/);
  });

  await t.test("what a rule denies is named beside the closed kinds, and is not offered", async () => {
    const roleRef = { apiGroup: rbacGroup, kind: "ClusterRole", name: "view" };
    const answer = await send(
      object(`${rbacGroup}/v1`, "ClusterRoleBinding", { roleRef }, ""),
      object("v1", "Namespace", {}, ""),
      workloadOf("Deployment", "agent", logAgent, "part"),
      object(`${rbacGroup}/v1`, "RoleBinding", { roleRef }, "part"),
    );
    assert.match(answer, /ClusterRoleBinding part: This could reach kube-system/);
    assert.match(answer, /Deployment agent: A workload may not gain privileges/);
    assert.equal(printedCommand(answer), `init --add kind rolebindings.${rbacGroup} --namespaces part`);
  });

  await t.test("the labels of a new namespace need the right to change it, once the admin has created it", async () => {
    const metadata = { name: "part", labels: { team: "shop" } };
    const labelled = { ...object("v1", "Namespace"), metadata };
    const template = object("v1", "PodTemplate", { template: { spec: podOf() } }, "part");
    assert.equal(
      printedCommand(await send(labelled, template)),
      "init --add kind podtemplates namespaces --namespaces part",
    );
  });

  await t.test("a denial for privileges names the workload among the objects of a manifest", async () => {
    const answer = await send(workloadOf("Deployment", "web", podOf()), workloadOf("Deployment", "agent", logAgent));
    assert.match(answer, /Deployment agent gains privileges/);
    assert.doesNotMatch(answer, /web gains/);
  });

  await t.test("doctor names the command for the kinds of an app that the rules lack", async () => {
    const config = folder.readConfig();
    config.policy.rules = config.policy.rules.filter(({ name }) => !/-apply-(secret|namespace)$/.test(name));
    folder.writeConfig(config);
    const { out } = await folder.cli("doctor");
    assert.match(out, /^ok +kinds in production: .*countersign init --add kind namespaces secrets$/m);
  });
});

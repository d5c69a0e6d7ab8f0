// Tests what the audit log keeps of refused Helm values, and the rules that a terminated Argo CD sync must pass.
import assert from "node:assert/strict";
import { test } from "node:test";
import { definitions, website } from "../../demo/gitops/seed.ts";
import { readersOfApps } from "../cluster/company/argo-cd-apps.ts";
import { sendCommand } from "../support/chat.ts";
import { grantPrinted, startLinkedTestEnv } from "../support/linked.ts";
import { noRateLimit, withRunbooks } from "../support/runbooks.ts";
import { ana } from "../support/test-env.ts";

const copy = (value: unknown) => JSON.parse(JSON.stringify(value));
const rules = [{ name: "jobs", when: { verbs: "delete", kinds: "job.batch" }, deny: "Jobs run to their end." }];

test("refused Helm values and terminated syncs on one bot", async (t) => {
  const testEnv = await startLinkedTestEnv(t, { config: withRunbooks({}, rules) });
  const { objects } = testEnv.cluster;
  const operation = { sync: { revision: "a".repeat(40) } };
  const app = { kind: "Application", namespace: "argocd", name: "website" };
  const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name: app.namespace } };
  const readers = readersOfApps("oidc:readers").filter(({ kind }) => kind !== "RoleBinding");
  for (const object of [...definitions, namespace, ...readers, { ...website, operation }]) objects.put(copy(object));
  await grantPrinted(testEnv.cluster, testEnv.configFile, ["--namespaces", app.namespace]);
  await testEnv.startBot({ pace: noRateLimit });
  const say = (command: string) => sendCommand(testEnv, ana, command);

  await t.test(
    "Guarantee (secrets): A Helm value that may be a credential is not recorded with its refusal",
    async () => {
      for (const command of [
        "helm upgrade blog --set args={--password,hunter2} -n web",
        "helm upgrade blog --set env[0].name=DB_PASSWORD,env[0].value=hunter2 -n web",
        "helm upgrade blog --set args={--password,hunter2 -n web",
        "helm upgrade gone --set replicas=3,env[0].name=DB_PASSWORD --set-string env[0].value=hunter2 -n web",
      ])
        assert.match(await say(command), /⛔/);
      const audit = await say("audit");
      assert.match(audit, /helm upgrade gone .*replicas=3/);
      assert.doesNotMatch(audit, /hunter2/);
    },
  );

  await t.test(
    "Guarantee (delivery): The rules for delete apply to the hooks that a terminated sync deletes",
    async () => {
      const terminate = (hookPhase: string) => {
        const resources = [
          { group: "batch", kind: "Job", namespace: "web", name: "migrate", hookType: "PreSync", hookPhase },
          { group: "batch", kind: "Job", namespace: "web", name: "no-hook", hookPhase: "Running" },
        ];
        const state = { operation, phase: "Running", startedAt: "2027-01-01T00:00:00Z", syncResult: { resources } };
        objects.editStatus(app, { operationState: state });
        return say("sync argocd/application/website --terminate");
      };
      assert.match(await terminate("Running"), /Jobs run to their end/);
      assert.doesNotMatch(await terminate("Succeeded"), /⛔/);
    },
  );
});

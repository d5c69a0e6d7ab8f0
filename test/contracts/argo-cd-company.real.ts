// Runs the contract for each kind of owner against the real Argo CD, as a read-only user with the printed RBAC.
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { installCrds } from "../cluster/argo-cd.ts";
import { startCompanyArgoCd } from "../cluster/company/argo-cd.ts";
import { namespaces, readersOfApps } from "../cluster/company/argo-cd-apps.ts";
import { startTestCluster } from "../cluster/start.ts";
import { output } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { oneApproval } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";
import { companyContract } from "./argo-cd-company.ts";

// Its own: the controllers would act on the applications of other tests, and the CRDs are replaced.
const cluster = await startTestCluster({ name: "argo-cd", environment: { ...process.env, TEST_KUBECONFIG: "" } });
after(() => cluster.stop());

test("an ordinary company on the real Argo CD", async (t) => {
  const argo = await startCompanyArgoCd(t, cluster, { crds: "2.14" });
  const admin = (...args: readonly string[]) => output(cluster.kubectl("admin", ...args));
  await admin("-n", "argocd", "create", "serviceaccount", "bot");
  const token = (await admin("-n", "argocd", "create", "token", "bot", "--duration=3h")).trim();
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "bot.kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const config = (text: string) => `${withMapping(oneApproval(text))}limits: { commandsPerMinute: 1000 }\n`;
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  const flags = ["--namespaces", Object.values(namespaces).join(), "--bot", "argocd/bot"];
  const rights = (await printedRights(["--config", place.configFile, ...flags])).filter((one) =>
    /^countersign(:acts|:approved:(sync|(un)?suspend|scale|rollback))?$/.test(one.metadata.name),
  );
  const list = { apiVersion: "v1", kind: "List", items: [...rights, ...readersOfApps("oidc:readers")] };
  await output(cluster.kubectlWithInput("admin", JSON.stringify(list), "apply", "-f", "-"));
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["readers"])],
    [ben, linkOf("ben@acme.example", ["readers"])],
  ]);
  const clock = new JumpClock();
  const startBot = () => place.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit, clock });
  await startBot();
  await companyContract(t, {
    ...argo,
    place,
    clock,
    get: async (kind, namespace, name) => JSON.parse(await admin("-n", namespace, "get", kind, name, "-o", "json")),
    upgradeCrds: () => installCrds(cluster, "current"),
    restartBot: (meanwhile) => place.stopBot().then(meanwhile).then(startBot),
  });
});

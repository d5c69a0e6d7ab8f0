// Tests backups on a real API server, as a read-only user with the printed RBAC.
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { backUpBoth } from "../support/backup-story.ts";
import { definitions, sourcesIn } from "../support/backup-tools.ts";
import { oneApproval } from "../support/chat.ts";
import { linkedPeople, linkOf, printedRights, viewBinding, withMapping } from "../support/linked.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

const namespace = "backed-up";

/** Names and a group of its own: other tests share the cluster. */
const listOf = (items: readonly unknown[]): string =>
  JSON.stringify({ apiVersion: "v1", kind: "List", items })
    .replaceAll(/"name":"countersign((?::acts)?(?::cluster)?)"/g, `"name":"${namespace}$1"`)
    .replaceAll("oidc:readers", "oidc:keepers");

let cluster: TestCluster;
const send = (items: readonly unknown[], ...args: readonly string[]) =>
  output(cluster.kubectlWithInput("admin", listOf(items), ...args, "-f", "-"));
const there = (...args: readonly string[]) => output(cluster.kubectl("admin", "-n", namespace, ...args));

before(async () => {
  cluster = await startTestCluster();
});
after(async () => await cluster.stop());

test("Velero's and CloudNativePG's backups are listed, created and followed to their end", async (t) => {
  await createNamespace(cluster, namespace);
  await send(definitions, "apply");
  await send(definitions, "wait", "--for=condition=Established");
  await send([...sourcesIn(namespace), viewBinding("oidc:readers", namespace)], "apply");
  await there("create", "serviceaccount", "bot");
  const token = (await there("create", "token", "bot")).trim();
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "bot.kubeconfig");
  writeFileSync(kubeconfig, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  const config = (text: string) => withMapping(oneApproval(text)).replace("[readers, operators]", "[keepers]");
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  const rights = await printedRights([
    "--config",
    place.configFile,
    "--namespaces",
    namespace,
    "--bot",
    `${namespace}/bot`,
  ]);
  const needed = /^countersign(:acts|:approved:backup)?$/;
  await send(
    rights.filter((one) => needed.test(one.metadata.name)),
    "apply",
  );
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["keepers"])],
    [ben, linkOf("ben@acme.example", ["keepers"])],
  ]);
  await place.startBot({ wrapDirectory: linkedPeople(links) });
  await backUpBoth(place, namespace, (group, name, phase) =>
    there("patch", `backups.${group}`, name, "--type=merge", "-p", JSON.stringify({ status: { phase } })),
  );
});

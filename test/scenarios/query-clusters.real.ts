// Tests resizing a query cluster's StatefulSet on a real API server, as the requester with the printed RBAC.
import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { queryCluster } from "../../demo/cluster/seed/query-cluster.ts";
import { fakeQueryEngine } from "../../demo/fakes/query-engine/fake.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { oneApproval, requestAndComplete, sendCommand } from "../support/chat.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { serveFake } from "../support/serve-fake.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, ben, startBotEnv } from "../support/test-env.ts";

const namespace = "query-engines";
const target = `${namespace}/statefulset/query-cluster`;

let cluster: TestCluster;
before(async () => {
  cluster = await startTestCluster();
});
after(async () => await cluster.stop());

const there = (...args: readonly string[]) => output(cluster.kubectl("admin", "-n", namespace, ...args));
const apply = (text: string) => output(cluster.kubectlWithInput("admin", text, "apply", "-f", "-"));
const ready = async () => Number(await there("get", "sts", "query-cluster", "-o", "jsonpath={.status.readyReplicas}"));

/** The bot's kubeconfig. Ana may view the namespace and nothing else. */
async function prepare(directory: string): Promise<string> {
  await createNamespace(cluster, namespace);
  await there("create", "serviceaccount", "bot");
  await there("create", "rolebinding", "view", "--clusterrole=view", "--group=oidc:readers");
  await apply(JSON.stringify(queryCluster(namespace)));
  await until({ what: "two workers", withinMs: 60_000 }, async () => (await ready()) === 2 || undefined);
  const token = (await there("create", "token", "bot")).trim();
  const file = join(directory, "kubeconfig");
  writeFileSync(file, kubeconfigText(cluster, [{ context: "bot", user: "bot", token }], "bot"), { mode: 0o600 });
  return file;
}

test("a query cluster that is too small is resized as the person, and shrinking it warns", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = await prepare(directory);
  const engine = fakeQueryEngine();
  let queryWorkers = 2;
  const answer = (call) => engine.answer({ ...call, trouble: { fromMs: 0, untilMs: 0, queryWorkers } });
  const { url, ca } = await serveFake(t, { answer }, "nothing");
  const server = {
    url,
    caFile: writeTemporaryFile(t, "ca.pem", ca),
    allowPrivateNetwork: true,
    clusters: "production",
  };
  const rule = "    - { name: engine, when: { actions: read, system: query-engine }, allow: true }\n";
  const config = (text: string) => `${withMapping(oneApproval(text)).replace("  rules:\n", `  rules:\n${rule}`)}
query-engine: [${JSON.stringify({ ...server, workers: target })}]
prices: { currency: EUR, cpuHour: 0.04, memoryGiBHour: 0.01 }
`;
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  const flags = ["--config", place.configFile, "--namespaces", namespace, "--bot", `${namespace}/bot`];
  const rights = JSON.stringify({ apiVersion: "v1", kind: "List", items: await printedRights(flags) });
  // Other bots of the test bed have roles of the same names.
  await apply(rights.replaceAll(/"name":"countersign((?::acts)?)"/g, `"name":"${namespace}$1"`));
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["readers"])],
    [ben, linkOf("ben@acme.example", ["readers"])],
  ]);
  await place.startBot({ wrapDirectory: linkedPeople(links) });

  assert.match(await sendCommand(place, ana, "query clusters"), /is too small.*2 of 2 ready.*Resize to 6/s);
  const grown = await requestAndComplete(place, ana, `resize ${target} to 6`);
  assert.match(grown, /Cost per hour: 0.04 EUR → 0.12 EUR/);
  queryWorkers = await ready();
  assert.match(await sendCommand(place, ana, "query clusters"), /keeps up.*6 of 6 ready.*Queued: none/s);
  assert.match(
    await requestAndComplete(place, ana, `resize ${target} to 0`),
    /This can end the 12 queries running now/,
  );

  const writes = await until({ what: "both writes in the audit log", withinMs: 20_000 }, async () => {
    const found = (await cluster.auditEvents()).filter(
      ({ verb, stage, objectRef, requestURI }) =>
        verb === "patch" &&
        stage === "ResponseComplete" &&
        objectRef?.namespace === namespace &&
        /\/scale\?(?!.*dryRun)/.test(requestURI),
    );
    return found.length >= 2 ? found : undefined;
  });
  assert.deepEqual(
    writes.map(({ impersonatedUser }) => impersonatedUser?.username),
    ["oidc:ana@acme.example", "oidc:ana@acme.example"],
  );
  assert.ok(writes.every(({ impersonatedUser }) => impersonatedUser?.groups?.includes("countersign:approved:resize")));
});

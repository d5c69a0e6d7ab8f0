// Runs the same exec plugin under kubectl and under the bot, on a real API server, and compares what it gets and when it runs.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, type TestContext, test } from "node:test";
import { promisify } from "node:util";
import { checkClusters } from "../../../src/cli/doctor/clusters.ts";
import type { CheckContext } from "../../../src/cli/doctor/finding.ts";
import { asClusterName } from "../../../src/core/ids.ts";
import { type JsonObject, textAt } from "../../../src/core/json/json.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { connect } from "../../../src/integrations/kubernetes/connect.ts";
import { inspectCluster } from "../../../src/integrations/kubernetes/inspect.ts";
import { ClusterHttp } from "../../../src/integrations/kubernetes/request.ts";
import { startTestCluster } from "../../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../../cluster/test-cluster.ts";
import { v1, writePlugin } from "../../support/exec-plugin.ts";
import { HandClock } from "../../support/hand-clock.ts";

let cluster: TestCluster;
before(async () => {
  cluster = await startTestCluster();
});
after(async () => await cluster.stop());

const review = {
  method: "POST",
  path: "/apis/authentication.k8s.io/v1/selfsubjectreviews",
  contentType: "application/json",
  body: JSON.stringify({ apiVersion: "authentication.k8s.io/v1", kind: "SelfSubjectReview" }),
  deadlineMs: 30_000,
} as const;

function bed(t: TestContext, named: JsonObject = {}, more: JsonObject = {}) {
  const plugin = writePlugin(t);
  const exec = { ...plugin.approved, args: ["a b", "$c"], env: { MODE: "x=y" } };
  const file = plugin.kubeconfig(
    cluster.server,
    { command: "./sign-in", args: exec.args, env: [{ name: "MODE", value: "x=y" }], ...named },
    { "certificate-authority-data": btoa(cluster.caPem), ...more },
  );
  const access = { kind: "kubeconfig", file, context: null, exec } as const;
  const clock = new HandClock(Date.now());
  const kubectl = (...args: readonly string[]) => cluster.kubectl("stranger", "--kubeconfig", file, ...args);
  const bot = async () => {
    const connection = await connect(access, clock);
    t.after(() => connection.close());
    const http = new ClusterHttp(connection, clock, "test");
    const whoAmI = async (): Promise<string> => {
      const answer = await http.send(review);
      return answer.kind === "answer" ? textAt(answer.body, "status", "userInfo", "username") : "";
    };
    return { connection, http, whoAmI };
  };
  const kubectlsUser = async () => (await kubectl("auth", "whoami", "-o=jsonpath={.status.userInfo.username}")).stdout;
  return { plugin, access, clock, kubectl, kubectlsUser, bot };
}

const extensions = [{ name: "client.authentication.k8s.io/exec", extension: { audience: "shop", list: [1] } }];

for (const [name, named, more] of [
  ["v1", {}, {}],
  ["v1beta1", { apiVersion: `${v1}beta1`, interactiveMode: "IfAvailable" }, {}],
  ["the cluster's info", { provideClusterInfo: true }, {}],
  [
    "the cluster's info with an extension",
    { provideClusterInfo: true },
    { extensions, "tls-server-name": "localhost", "disable-compression": true },
  ],
] as const)
  test(`a plugin gets what kubectl gives it: ${name}`, async (t) => {
    const { plugin, kubectlsUser, bot } = bed(t, named, more);
    plugin.answer([{ token: cluster.tokenOf("alice") }], textAt(named, "apiVersion") || v1);
    assert.deepEqual([await kubectlsUser(), await (await bot()).whoAmI()], ["alice", "alice"]);
    const got = plugin.runs().map(({ args, env }) => [args, env.MODE, JSON.parse(env.KUBERNETES_EXEC_INFO ?? "")]);
    assert.equal(got.length, 2);
    assert.deepEqual(got[1], got[0]);
  });

test("a plugin runs as often as under kubectl: once, for each call if it has expired, and again after a 401", async (t) => {
  const { plugin, kubectl, bot } = bed(t);
  const token = cluster.tokenOf("admin");
  const names = ["default", "kube-system", "kube-public"];
  const paths = names.map((name) => `/api/v1/namespaces/${name}`);
  const getAll = () => kubectl("get", "namespace", ...names, "-o=name");
  plugin.answer([{ token }]);
  // This fills kubectl's cache of kinds, so that it makes three calls from now on.
  await output(getAll());
  const runsOf = async (statuses: readonly JsonObject[]): Promise<readonly number[]> => {
    plugin.answer(statuses);
    await getAll();
    const theirs = plugin.runs().length;
    plugin.answer(statuses);
    const { http } = await bot();
    for (const path of paths)
      assert.partialDeepStrictEqual(await http.send({ method: "GET", path, deadlineMs: 30_000 }), { status: 200 });
    return [theirs, plugin.runs().length];
  };
  const expiring = (expirationTimestamp: string) => ({ token, expirationTimestamp });
  assert.deepEqual(await runsOf([{ token }]), [1, 1]);
  assert.deepEqual(await runsOf([expiring("2999-01-01T01:00:00+01:00")]), [1, 1]);
  assert.deepEqual(await runsOf([expiring("0001-01-01T00:00:00Z")]), [1, 1]);
  assert.deepEqual(
    await runsOf([expiring("2001-01-01T00:00:00Z"), expiring("2001-01-01T00:00:00Z"), { token }]),
    [3, 3],
  );
  assert.deepEqual(await runsOf([{ token: "revoked" }, { token }]), [2, 2]);
});

test("an answer that kubectl refuses is refused", async (t) => {
  const { plugin, kubectlsUser, bot } = bed(t);
  const token = cluster.tokenOf("alice");
  for (const [status, apiVersion] of [
    [{ token }, `${v1}beta1`],
    [{}, v1],
    [{ token, clientKeyData: "a" }, v1],
    [{ token, expirationTimestamp: "2999-01-01" }, v1],
  ] as const) {
    plugin.answer([status], apiVersion);
    assert.deepEqual(
      [await kubectlsUser(), await (await bot()).whoAmI()],
      ["", ""],
      JSON.stringify(Object.keys(status)),
    );
  }
});

/** Signed by the cluster's own authority. */
async function certificateOf(user: string, folder: string): Promise<JsonObject> {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const clientKeyData = privateKey.export({ type: "pkcs8", format: "pem" }).toString();
  writeFileSync(join(folder, "key"), clientKeyData);
  const { stdout } = await promisify(execFile)("openssl", [
    "req",
    "-new",
    "-key",
    join(folder, "key"),
    "-subj",
    `/CN=${user}`,
  ]);
  const spec = { request: btoa(stdout), signerName: "kubernetes.io/kube-apiserver-client", usages: ["client auth"] };
  const name = `exec-${user}-${process.pid}`;
  const request = { apiVersion: "certificates.k8s.io/v1", kind: "CertificateSigningRequest", metadata: { name }, spec };
  await output(cluster.kubectlWithInput("admin", JSON.stringify(request), "create", "-f", "-"));
  await output(cluster.kubectl("admin", "certificate", "approve", name));
  const path = "jsonpath={.status.certificate}";
  return {
    clientKeyData,
    clientCertificateData: atob(
      await output(cluster.kubectl("admin", "wait", `csr/${name}`, `--for=${path}`, `-o=${path}`)),
    ),
  };
}

test("a client certificate is used as by kubectl, and replaced when it expires while a watch goes on", async (t) => {
  const { plugin, clock, kubectlsUser, bot } = bed(t);
  const [first, second] = [await certificateOf("first", plugin.folder), await certificateOf("second", plugin.folder)];
  const namespace = `exec-${process.pid}`;
  await createNamespace(cluster, namespace);
  await output(
    cluster.kubectl("admin", "-n", namespace, "create", "rolebinding", "a", "--clusterrole=view", "--user=first"),
  );
  const expiring = { ...first, expirationTimestamp: new Date(clock.now() + 600_000).toISOString() };
  plugin.answer([expiring, expiring, second]);
  const { connection, http, whoAmI } = await bot();
  assert.deepEqual([await kubectlsUser(), await whoAmI()], ["first", "first"]);
  const query = { watch: "true", fieldSelector: "metadata.name=late" };
  const watch = await http.open({
    method: "GET",
    path: `/api/v1/namespaces/${namespace}/configmaps`,
    query,
    deadlineMs: 30_000,
  });
  assert.ok(watch.kind === "stream" && watch.status === 200);
  clock.advance(600_000);
  assert.equal(await whoAmI(), "second");
  await output(cluster.kubectl("admin", "-n", namespace, "create", "configmap", "late"));
  const chunks = watch.chunks[Symbol.asyncIterator]();
  assert.match(String((await chunks.next()).value), /"ADDED"/);
  await connection.close();
  await assert.rejects(async () => {
    while ((await chunks.next()).done !== true);
  });
});

test("doctor names the plugin and the user that the cluster sees, or what to do", async (t) => {
  const { plugin, access } = bed(t);
  const finding = async (given: Parameters<typeof connect>[0] = access): Promise<string> => {
    const config = { name: asClusterName("a"), environment: "a", isDefault: true, unstablePaths: [], access: given };
    const seen = await inspectCluster(config, { clock: systemClock, version: "test" });
    await seen.close();
    const [one] = await checkClusters({ clusters: [seen], config: { clusters: [config] } } as unknown as CheckContext);
    return `${one?.level}: ${one?.saw} ${one?.fix}`;
  };
  plugin.answer([{ token: cluster.tokenOf("alice") }]);
  assert.match(await finding(), /^ok: .* The bot signs in by the exec plugin .*sign-in, as alice\./);
  plugin.answer([{ token: "revoked" }]);
  assert.match(await finding(), /^fail: .*401.* Give that identity access/);
  plugin.script("exit 1");
  assert.match(await finding(), /^fail: .*exit code 1.* Set up the exec plugin /);
  assert.match(
    await finding({ kind: "kubeconfig", file: access.file, context: null }),
    /^fail: .*exec: \{ command: .* Correct the kubeconfig/,
  );
});

test("the reaper runs a plugin that its flags name, and prints them if they are missing", async (t) => {
  const { plugin, access } = bed(t);
  plugin.answer([{ token: cluster.tokenOf("admin") }]);
  const reaper = (...flags: readonly string[]) =>
    promisify(execFile)(process.execPath, ["src/cli.ts", "reaper", "--once", "--kubeconfig", access.file, ...flags]);
  const wanted = `add: --exec-command=${plugin.command} '--exec-arg=a b' '--exec-arg=$c' '--exec-env=MODE=AS IN THE KUBECONFIG'`;
  await assert.rejects(reaper(), ({ message }: Error) => message.includes(wanted));
  assert.equal(plugin.runs().length, 0);
  await reaper(`--exec-command=${plugin.command}`, "--exec-arg=a b", "--exec-arg=$c", "--exec-env=MODE=x=y");
  assert.equal(plugin.runs().length, 1);
});

// Tests the steps that `countersign init` prints for the chart: the image, the volumes, and rotated tokens.
import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { type TestContext, test } from "node:test";
import type { JsonObject } from "../../demo/cluster/json.ts";
import type { Build } from "../../src/cli/init/image.ts";
import { runInit } from "../../src/cli/init.ts";
import { captured } from "./capture.ts";
import { commandsIn, inCluster, onMachine, startInitEnv } from "./init-env.ts";

const approvers = ["--approvers", "ben,chloe,finn"];
const pod = [...inCluster, ...approvers];
const built = (version: string, digit: string): Build => ({
  version,
  commit: digit.repeat(40),
  imageTag: `${version}-${digit.repeat(12)}`,
  release: null,
});
const release = {
  image: `registry.example/countersign@sha256:${"0".repeat(64)}`,
  chart: "oci://registry.example/charts/countersign",
};

async function withBuilds(t: TestContext, seed: readonly JsonObject[] = []) {
  const env = await startInitEnv(t, { seed });
  const fixed = ["--no-input", "--overwrite", "--kubeconfig", env.kubeconfig, "--config", env.path("countersign.yaml")];
  const variables = () => ({ ...env.slackTokens, SLACK_API_URL: env.slack.apiUrl });
  const initOf = async (build: Build, flags: readonly string[]) =>
    (await captured(() => runInit([...fixed, ...flags], variables(), build))).out;
  return { ...env, initOf };
}

const node = (name: string, os: string, arch: string): JsonObject => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: { name, labels: { "kubernetes.io/os": os, "kubernetes.io/arch": arch, pool: name } },
});

test("a self-built image has the commit in its tag, and a newer program builds and installs its own", async (t) => {
  const { initOf, yaml } = await withBuilds(t);
  const [build] = commandsIn(await initOf(built("0.2.0", "a"), pod));
  assert.match(
    build ?? "",
    /^docker build --platform linux\/amd64 .*COMMIT=a{40} -t (\S+:0\.2\.0-a{12}) \. && docker push \1$/,
  );
  assert.equal(yaml("values.yaml").image.tag, "0.2.0-aaaaaaaaaaaa");
  assert.match(
    await initOf(built("0.2.0", "a"), ["--add", "rbac"]),
    /All files are up to date.*helm .* upgrade .*--set-file config=.*policy apply/s,
  );
  const upgrade = commandsIn(await initOf(built("0.10.0", "b"), ["--add", "rbac"]));
  assert.match(upgrade.join("\n"), /^docker build .*:0\.10\.0-b{12}\nhelm .* upgrade .*rbac\.objects=\S+$/);
  await assert.rejects(initOf(built("0.2.0", "a"), ["--add", "rbac"]), /has an image of version 0\.10\.0/);
});

test("the tag of a pre-release moves on too", async (t) => {
  const { initOf, yaml } = await withBuilds(t);
  await initOf(built("0.3.0-rc.1", "a"), pod);
  await initOf(built("0.3.0", "b"), ["--add", "rbac"]);
  assert.equal(yaml("values.yaml").image.tag, "0.3.0-bbbbbbbbbbbb");
});

test("a tag that the admin chose stays", async (t) => {
  const { initOf, path, read } = await withBuilds(t);
  await initOf(built("0.2.0", "a"), pod);
  writeFileSync(path("values.yaml"), read("values.yaml").replace("0.2.0-aaaaaaaaaaaa", "ours"));
  assert.match(await initOf(built("0.3.0", "b"), ["--add", "rbac"]), /All files are up to date/);
});

test("a release prints its image by digest and its chart, and no build step", async (t) => {
  const { initOf, yaml } = await withBuilds(t, [node("mainframe", "linux", "s390x")]);
  const out = await initOf({ ...built("0.2.0", "a"), release }, pod.toSpliced(pod.indexOf("--image"), 2));
  assert.ok(out.includes(`install the bot, with the image ${release.image}:`), out);
  assert.ok(out.includes(` countersign ${release.chart} --version 0.2.0 -f `));
  assert.doesNotMatch(out, /docker/);
  assert.match(out, /no image for the nodes with linux\/s390x/);
  assert.deepEqual(yaml("values.yaml").image, {});
});

test("the next release prints its upgrade, though no file changes", async (t) => {
  const { initOf } = await withBuilds(t);
  await initOf({ ...built("0.2.0", "a"), release }, pod.toSpliced(pod.indexOf("--image"), 2));
  const out = await initOf({ ...built("0.3.0", "b"), release }, ["--add", "rbac"]);
  assert.match(commandsIn(out).join("\n"), /^helm .* upgrade .* --version 0\.3\.0 .*$/);
});

test("the image is built for each kind of Linux node that the pod may run on", async (t) => {
  const nodes = [node("graviton", "linux", "arm64"), node("other", "windows", "riscv64")];
  const mixed = await withBuilds(t, nodes);
  assert.match(
    await mixed.initOf(built("0.2.0", "a"), pod),
    /docker buildx build --platform linux\/amd64,linux\/arm64 .* --push \.\n/,
  );
  const chosen = await withBuilds(t, nodes);
  writeFileSync(chosen.path("values.yaml"), "nodeSelector: { pool: graviton }\n");
  assert.match(await chosen.initOf(built("0.2.0", "a"), pod), /docker build --platform linux\/arm64 /);
});

const storageClass = (name: string, isDefault: boolean): JsonObject => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name, annotations: { "storageclass.kubernetes.io/is-default-class": String(isDefault) } },
  provisioner: "csi.example",
});

const storage = [
  ["no StorageClass", [], [], /1\. The cluster has no default StorageClass.*Install a CSI driver.*data\.existingClaim/],
  [
    "no default one",
    [storageClass("gp2", false)],
    [],
    /data\.storageClass and checkpoints\.storageClass in \S+ to one of: gp2\./,
  ],
  ["a default one", [storageClass("gp3", true)], [], null],
  ["one that is named", [storageClass("gp2", false)], ["--storage-class", "gp2"], null],
] as const;

for (const [what, seed, flags, says] of storage)
  test(`with ${what}, init ${says === null ? "does not warn" : "names the way out"}`, async (t) => {
    const { init, yaml } = await startInitEnv(t, { seed });
    const { out } = await init([...pod, ...flags]);
    assert.match(out, says ?? /Next:\n1\. Build/);
    const { data, checkpoints } = yaml("values.yaml");
    assert.deepEqual([data?.storageClass, checkpoints?.storageClass], [flags[1], flags[1]]);
  });

async function withDeadTokens(t: TestContext, flags: readonly string[]) {
  const env = await startInitEnv(t);
  await env.init(flags);
  const fresh = env.read("countersign.env");
  writeFileSync(env.path("countersign.env"), "SLACK_BOT_TOKEN=xoxb-dead\nSLACK_APP_TOKEN=xapp-dead\n");
  return { ...env, fresh };
}

for (const what of ["tokens", "rbac"])
  test(`--add ${what} puts rotated tokens into the file, and replaces the Secret without Helm or an approval`, async (t) => {
    const { init, read, fresh } = await withDeadTokens(t, pod);
    const { out, err } = await init(["--add", what, "--overwrite"]);
    assert.equal(read("countersign.env"), fresh);
    assert.match(
      commandsIn(out).join("\n"),
      /^kubectl .* create secret generic countersign .* apply --server-side .*\nkubectl .* rollout restart deployment\/countersign$/,
    );
    assert.match(out, /In Slack, type: \/ops status\n$/);
    assert.doesNotMatch(out + err, /xoxb-\w|xapp-\w/);
  });

test("on this machine a rotation needs a restart; a dead app token and other variables don't reach the file", async (t) => {
  const { init, read, path, slackTokens } = await withDeadTokens(t, [...onMachine, ...approvers]);
  const rotate = (env: Record<string, string>) => init(["--add", "tokens", "--overwrite"], { ...slackTokens, ...env });
  assert.match((await rotate({ SLACK_APP_TOKEN: "xapp-mistyped" })).err, /SLACK_APP_TOKEN does not work/);
  assert.match(read("countersign.env"), /xoxb-dead/);
  writeFileSync(path("countersign.env"), `${read("countersign.env")}GRAFANA=ours\n`);
  assert.match((await rotate({ GRAFANA: "mine" })).out, /GRAFANA of your environment differs[\s\S]*Restart the bot/);
  assert.match(read("countersign.env"), /^GRAFANA=ours$/m);
  assert.doesNotMatch(read("countersign.env"), /dead/);
});

test("the token of another bot, left in the shell, does not replace one that works", async (t) => {
  const { init, read, slack } = await startInitEnv(t);
  await init(pod);
  const twoApps = createServer(({ headers }, answer) => {
    const user_id = headers.authorization?.includes(slack.botToken) ? "U1" : "U2";
    answer.setHeader("content-type", "application/json").end(JSON.stringify({ ok: true, user_id, usergroups: [] }));
  });
  await once(twoApps.listen(0, "127.0.0.1"), "listening");
  t.after(() => twoApps.close().closeAllConnections());
  const SLACK_API_URL = `http://127.0.0.1:${(twoApps.address() as AddressInfo).port}/api/`;
  const { err } = await init(["--add", "rbac", "--overwrite"], { SLACK_API_URL, SLACK_BOT_TOKEN: "xoxb-of-another" });
  assert.match(err, /belongs to another Slack app/);
  assert.ok(read("countersign.env").includes(slack.botToken));
});

test("no step of a chart's install applies what Helm owns, and each Secret's command can be repeated", async (t) => {
  const { init } = await startInitEnv(t);
  const commands: string[] = [];
  for (const flags of [pod, ["--add", "alerts", "--on-call", "ana"], ["--add", "cluster", "--context", "other-bot"]])
    commands.push(...commandsIn((await init([...flags, "--overwrite"])).out));
  assert.deepEqual(
    commands
      .join("\n")
      .match(/--context \S+ apply -f \S+/g)
      ?.map((one) => one.replace(/\/.*\//, "")),
    ["--context other-admin apply -f rbac-other-bot.yaml"],
  );
  const secrets = commands.filter((one) => one.includes("create secret"));
  assert.equal(secrets.length, 4);
  for (const one of secrets) assert.match(one, /--dry-run=client -o yaml \| kubectl .* apply --server-side/);
});

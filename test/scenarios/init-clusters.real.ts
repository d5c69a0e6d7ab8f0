// Runs `countersign init` and the commands that it prints on two real API servers that have one address.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { delimiter, join, resolve } from "node:path";
import { type TestContext, test } from "node:test";
import { promisify } from "node:util";
import { startLocalSlack } from "../../demo/slack/start.ts";
import { commandsIn } from "../cli/init-env.ts";
import { programsFor } from "../cluster/build.ts";
import { startTestCluster } from "../cluster/start.ts";
import { output, type TestCluster } from "../cluster/test-cluster.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { keys, startTerminal } from "../support/terminal.ts";

/** A site's proxy: whatever address is asked for, it leads to that site's cluster. */
async function startJumpHost(t: TestContext, cluster: TestCluster): Promise<string> {
  const server = createServer().on("connect", (_, near) => {
    const far = connect(Number(new URL(cluster.server).port), "127.0.0.1", () => near.write("HTTP/1.1 200 OK\r\n\r\n"));
    near.on("error", () => far.destroy()).pipe(far);
    far.on("error", () => near.destroy()).pipe(near);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function startCluster(t: TestContext, name: string): Promise<TestCluster> {
  const cluster = await startTestCluster({ name, environment: { ...process.env, TEST_KUBECONFIG: "" } });
  t.after(() => cluster.stop());
  return cluster;
}

/** It asks for a code on the terminal, and finds its token by a variable of the shell. */
function writePlugin(file: string): object {
  const apiVersion = "client.authentication.k8s.io/v1";
  const answer = JSON.stringify({ apiVersion, kind: "ExecCredential", status: { token: `'$SITE_LOGIN'` } });
  writeFileSync(file, `#!/bin/sh\necho 'Your code:' >&2\nread code\n[ "$code" = 1234 ] && echo '${answer}'\n`, {
    mode: 0o755,
  });
  return { exec: { apiVersion, command: file, interactiveMode: "Always" } };
}

async function setUp(t: TestContext) {
  const [east, west] = [await startCluster(t, "east"), await startCluster(t, "west")];
  const slack = await startLocalSlack({ port: 0, limits: "off" });
  t.after(() => slack.stop());
  const home = temporaryDirectory(t);
  for (const [name, program] of await programsFor({ environment: process.env, say: () => undefined }, [
    "kubectl",
    "helm",
  ]))
    symlinkSync(program, join(home, name));
  // The image has its own tests: test/deploy/image.real.ts.
  writeFileSync(join(home, "docker"), "#!/bin/sh\n", { mode: 0o755 });
  const entryOf = async (cluster: TestCluster) => ({
    name: cluster.name,
    cluster: {
      server: east.server,
      "proxy-url": await startJumpHost(t, cluster),
      "certificate-authority-data": btoa(cluster.caPem),
    },
  });
  const users = Object.entries({
    "east-admin": { token: east.tokenOf("admin") },
    "west-admin": { token: west.tokenOf("admin") },
    "west-stranger": { token: west.tokenOf("stranger") },
    "east-by-code": writePlugin(join(home, "login")),
  });
  const kubeconfig = {
    apiVersion: "v1",
    kind: "Config",
    "current-context": "east-admin",
    clusters: [await entryOf(east), await entryOf(west)],
    users: users.map(([name, user]) => ({ name, user })),
    contexts: users.map(([name]) => ({ name, context: { cluster: name.slice(0, 4), user: name } })),
  };
  writeFileSync(join(home, "kubeconfig"), JSON.stringify(kubeconfig));
  const env = {
    PATH: [home, process.env.PATH].join(delimiter),
    HOME: home,
    KUBECONFIG: join(home, "kubeconfig"),
    SLACK_API_URL: slack.apiUrl,
    SLACK_BOT_TOKEN: slack.botToken,
    SLACK_APP_TOKEN: slack.appToken,
  };
  return { east, west, slack, env };
}

const init = `${process.execPath} ${resolve("src/cli.ts")} init`;
const people = "--policy one-approval --engineers @platform --approvers ben,chloe";
const inPod = `--runs-on cluster --image registry.example/countersign --name east ${people}`;
const mayPatch = async (cluster: TestCluster, user: string): Promise<boolean> =>
  (await cluster.kubectl("admin", "auth", "can-i", "patch", "deployments", "--as", user)).code === 0;

test("init with two clusters behind one address", async (t) => {
  const { east, west, slack, env } = await setUp(t);
  const folder = () => {
    const cwd = temporaryDirectory(t);
    const shell = async (script: string) =>
      (await promisify(execFile)("/bin/sh", ["-ec", script], { cwd, env })).stdout;
    const follow = async (flags: string): Promise<string> => {
      const out = await shell(`${init} ${flags}`);
      await shell(
        commandsIn(out)
          .filter((one) => one !== "countersign start" && !one.includes("backup --keys"))
          .join("\n"),
      );
      return out;
    };
    return { cwd, shell, follow };
  };

  await t.test(
    "the rights of a context that has none go to its own cluster, and the other one can be added",
    async () => {
      const { shell, follow } = folder();
      assert.match(
        await follow(`--runs-on machine ${people} --context west-stranger --name west`),
        /--context west-admin apply/,
      );
      assert.deepEqual([await mayPatch(east, "stranger"), await mayPatch(west, "stranger")], [false, true]);
      await assert.rejects(
        shell(`${init} --add cluster --context west-admin --name again`),
        /leads to the cluster west/,
      );
      assert.match(
        await shell(`${init} --add cluster --context east-admin --name east --overwrite`),
        /--context east-admin apply/,
      );
      await output(west.kubectl("admin", "delete", "clusterrolebinding", "countersign"));
    },
  );

  const first = folder();
  const firstBot = "system:serviceaccount:platform-tools:countersign";
  await t.test(
    "the chart goes into any namespace, for the nodes' platform, and a missing StorageClass is named",
    async () => {
      await first.shell("kubectl label nodes --all --overwrite kubernetes.io/arch=arm64");
      const out = await first.follow(`${inPod} --namespace platform-tools`);
      assert.match(out, /docker build --platform linux\/arm64 /);
      assert.match(out, /no default StorageClass/);
      const image = await output(
        east.kubectl("admin", "-n", "platform-tools", "get", "deployment/countersign", "-o", "jsonpath={..image}"),
      );
      assert.ok(out.includes(`docker push ${image}\n`), image);
      assert.ok(await mayPatch(east, firstBot));
    },
  );

  await t.test("the docs' recipe gives the pod a token for a second cluster that does not expire", async () => {
    const page = readFileSync("docs/operate/cluster-credentials.md", "utf8");
    const [, recipe = "false"] = /```sh\nadmin=staging\n([\s\S]*?)```/.exec(page) ?? [];
    await first.shell(`admin=west-admin\n${recipe}`);
    assert.doesNotMatch(
      await first.follow("--add cluster --context west-admin-bot --name west --overwrite"),
      /ends at/,
    );
    const inSecret = "kubectl -n platform-tools get secret countersign-kubeconfig -o jsonpath='{.data.*}' | base64 -d";
    assert.equal(
      await first.shell(`${inSecret} >pod; kubectl --kubeconfig pod --context west auth can-i patch deployments`),
      "yes\n",
    );
    assert.equal(await mayPatch(east, "system:serviceaccount:countersign-access:bot"), false);
  });

  await t.test("a rotated token reaches a Secret that kubectl create made, and the pod is replaced", async () => {
    const kubectl = "kubectl -n platform-tools";
    await first.shell(`sed -i 's/=xoxb-.*/=xoxb-dead/' countersign.env; ${kubectl} delete secret countersign
      ${kubectl} create secret generic countersign --from-env-file=countersign.env`);
    await first.follow("--add tokens --overwrite");
    assert.equal(
      atob(await first.shell(`${kubectl} get secret countersign -o jsonpath={.data.SLACK_BOT_TOKEN}`)),
      slack.botToken,
    );
    assert.match(await first.shell(`${kubectl} get deployment countersign -o yaml`), /restartedAt/);
    // Helm still owns what it installed.
    await first.shell("kubectl create namespace monitoring");
    await first.follow("--add alerts --on-call ana --overwrite");
  });

  await t.test("a further bot gets neither the first one's namespace nor its names", async () => {
    const { shell, follow } = folder();
    await assert.rejects(
      shell(`${init} ${inPod} --namespace platform-tools --installation b`),
      /A bot runs there already/,
    );
    await assert.rejects(shell(`${init} ${inPod}`), /Another bot, \S+platform-tools:countersign/);
    await follow(`${inPod} --installation team-b`);
    for (const bot of [firstBot, "system:serviceaccount:countersign-team-b:countersign"])
      assert.ok(await mayPatch(east, bot), bot);
  });

  await t.test("in a terminal a plugin may ask for a code, and init asks for a namespace and a name", async (t) => {
    const { cwd } = folder();
    const flags = `${inPod} --context east-by-code --environment production --with none --approvals-channel approvals`;
    const terminal = startTerminal(t, `${init} ${flags}`, { cwd, env: { ...env, SITE_LOGIN: east.tokenOf("admin") } });
    await terminal.answer("Where does the bot post its audit log?", keys.enter);
    await terminal.answer("Your code:", "1234", keys.enter);
    await terminal.answer("In which namespace will the bot run?", "third", keys.enter);
    await terminal.answer("keep its roles apart?", "team-c", keys.enter);
    await terminal.answer("What else may people ask for?", keys.enter);
    await terminal.answer("Add another cluster?", keys.enter);
    await terminal.answer("Who may get access", "none", keys.enter);
    assert.equal(await terminal.exitCode, 0, terminal.screen());
    assert.match(terminal.screen(), /--kube-context east-by-code install --create-namespace -n third /);
    assert.match(readFileSync(join(cwd, "countersign.yaml"), "utf8"), /countersign-watches\.team-c/);
  });
});

// Installs the built package beside a real control plane, with only the configuration and the RBAC that `init` writes.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { promisify } from "node:util";
import { startShipped, withoutSlackRates } from "../../bench/shipped.ts";
import { startLocalSlack } from "../../demo/slack/start.ts";
import { programsFor } from "../cluster/build.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { installedPackage } from "../support/installed.ts";
import { privateChannels } from "../support/private-channels.ts";
import { firstRun } from "../support/run-init.ts";
import { type App, expectedNamespaces } from "./app.ts";
import { people } from "./people.ts";
import { provideVolumes } from "./volumes.ts";

export type Installation = Awaited<ReturnType<typeof install>>;

/** `stack` ends what is started here. */
export async function install(stack: AsyncDisposableStack, apps: readonly App[], log: (text: string) => void) {
  const home = stack.adopt(mkdtempSync(join(tmpdir(), "countersign-apps-")), (path) =>
    rmSync(path, { recursive: true }),
  );
  const cli = withoutSlackRates((await installedPackage()).cli, join(home, "program"));
  const cluster = await startCluster(stack, apps, join(home, "kubeconfig"));
  const slack = stack.adopt(await startSlack(apps), (started) => started.stop());
  const request = people(slack);

  const kubectl = (await programsFor({ environment: process.env, say: log }, ["kubectl"])).get("kubectl") ?? "";
  writeFileSync(join(home, "countersign"), `#!/bin/sh\nexec ${process.execPath} ${cli} "$@"\n`, { mode: 0o755 });
  const env = {
    HOME: home,
    PATH: [home, dirname(kubectl), process.env.PATH].join(delimiter),
    KUBECONFIG: join(home, "kubeconfig"),
    SLACK_API_URL: slack.apiUrl,
    SLACK_BOT_TOKEN: slack.botToken,
    SLACK_APP_TOKEN: slack.appToken,
  };

  /** `init` ends with a check that fails until its steps are done, so the steps decide. */
  async function init(command: string): Promise<string> {
    const { stdout } = await shell(command).catch((error) => error);
    if (!/^Next:$|^All files are up to date/m.test(stdout)) throw new Error(`${command} printed no steps:\n${stdout}`);
    log(`$ ${command}\n${stdout}`);
    for (const [step] of stdout.matchAll(/(?<=^ +)kubectl .*(?:apply -f rbac-|create namespace )\S+$/gm))
      await shell(step);
    return stdout;
  }
  const shell = (command: string) =>
    promisify(execFile)("/bin/sh", ["-c", `exec </dev/null 2>&1\n${command}`], { cwd: home, env });

  async function startBot() {
    const started = await startShipped(cli, join(home, "countersign.yaml"), env);
    await slack.waitForConnections(1, 60_000);
    return started;
  }

  await init(`countersign ${firstRun} --context bot --cluster-users ana=alice`);
  let bot = await startBot();
  stack.defer(() => bot.stop());

  /** Runs the commands of refusals, and the steps that they print: the RBAC, a restart and an approval. */
  async function openKinds(commands: readonly string[]): Promise<void> {
    let printed = "";
    // Without a terminal, the flag answers whether the files may change.
    for (const command of commands) printed += await init(`${command} --overwrite`);
    if (printed.includes("Restart the bot")) {
      await bot.stop();
      bot = await startBot();
    }
    if (printed.includes("policy apply because"))
      log((await request("#general", "policy apply because the apps need these kinds", { checkMs: 60_000 })).text);
  }

  return { cluster, request, openKinds };
}

async function startCluster(stack: AsyncDisposableStack, apps: readonly App[], file: string): Promise<TestCluster> {
  const cluster = await startTestCluster({ name: "apps", environment: { ...process.env, TEST_KUBECONFIG: "" } });
  stack.defer(() => cluster.stop());
  const admin = (line: string) => output(cluster.kubectl("admin", ...line.split(" ")));
  for (const namespace of ["bot", ...apps.flatMap(expectedNamespaces)]) await createNamespace(cluster, namespace);
  for (const path of apps.flatMap(({ prerequisites }) => prerequisites ?? []))
    await output(cluster.kubectl("admin", "apply", "-f", path));

  // The test bed's rights are bound to other accounts.
  await admin("-n bot create serviceaccount bot");
  const users = [
    { context: "admin", user: "admin", token: cluster.tokenOf("admin") },
    { context: "bot", user: "bot", token: (await admin("-n bot create token bot --duration=24h")).trim() },
  ];
  writeFileSync(file, kubeconfigText(cluster, users, "admin"), { mode: 0o600 });

  const stopped = new AbortController();
  const providing = provideVolumes(cluster, stopped.signal);
  stack.defer(() => {
    stopped.abort();
    return providing;
  });
  return cluster;
}

export const channelOf = ({ name }: App): string => `#app-${name}`;

/** Each app has a channel, so that answers can't be mixed up. */
function startSlack(apps: readonly App[]) {
  const [general] = privateChannels;
  const own = apps.map((app, index) => ({ ...general, id: `C0APP${index}`, name: channelOf(app).slice(1) }));
  return startLocalSlack({ port: 0, limits: "off", channels: [...privateChannels, ...own] });
}

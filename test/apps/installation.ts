// Installs the built package beside a real control plane, with only the configuration and the RBAC that `init` writes.
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { promisify } from "node:util";
import { parseDocument } from "yaml";
import { startShipped, withoutSlackRates } from "../../bench/shipped.ts";
import type { LocalSlackOptions } from "../../demo/slack/local-slack.ts";
import { startLocalSlack } from "../../demo/slack/start.ts";
import { programsFor } from "../cluster/build.ts";
import { freePort } from "../cluster/ports.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output, type TestCluster } from "../cluster/test-cluster.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { installedPackage } from "../support/installed.ts";
import { privateChannels } from "../support/private-channels.ts";
import { firstRun } from "../support/run-init.ts";
import { people } from "./people.ts";
import { provideVolumes } from "./volumes.ts";

export type Installation = Awaited<ReturnType<typeof install>>;

/** What exists before `init`. */
export interface Site {
  readonly namespaces: readonly string[];
  /** Files that the cluster's admin has applied. */
  readonly prerequisites?: readonly string[];
  /** Slack channels besides the usual ones, each with its `#`. */
  readonly channels?: readonly string[];
}

/** What an installation has beyond the first run of `init`. */
export interface Additions {
  readonly port?: number;
  readonly env?: NodeJS.ProcessEnv;
  readonly slackSignIn?: LocalSlackOptions["signIn"];
  /** Runs before the bot's first start, so nobody has to approve it. */
  readonly configure?: (init: (command: string) => Promise<string>, configFile: string) => Promise<void>;
}

/** `stack` ends what is started here. */
export async function install(stack: AsyncDisposableStack, site: Site & Additions, log: (text: string) => void) {
  const home = stack.adopt(mkdtempSync(join(tmpdir(), "countersign-apps-")), (path) =>
    rmSync(path, { recursive: true }),
  );
  const cli = withoutSlackRates((await installedPackage()).cli, join(home, "program"));
  const cluster = await startCluster(stack, "apps", site);
  await writeKubeconfig(cluster, join(home, "kubeconfig"));
  const slack = stack.adopt(await startSlack(site), (started) => started.stop());
  const { request, approveWaiting } = people(slack);

  const kubectl = (await programsFor({ environment: process.env, say: log }, ["kubectl"])).get("kubectl") ?? "";
  writeFileSync(join(home, "countersign"), `#!/bin/sh\nexec ${process.execPath} ${cli} "$@"\n`, { mode: 0o755 });
  const env = {
    HOME: home,
    PATH: [home, dirname(kubectl), process.env.PATH].join(delimiter),
    KUBECONFIG: join(home, "kubeconfig"),
    SLACK_API_URL: slack.apiUrl,
    SLACK_BOT_TOKEN: slack.botToken,
    SLACK_APP_TOKEN: slack.appToken,
    ...site.env,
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

  const configFile = join(home, "countersign.yaml");
  async function startBot() {
    const started = await startShipped(cli, configFile, env);
    await slack.waitForConnections(1, 60_000);
    return started;
  }

  await init(`countersign ${firstRun} --context bot --cluster-users ana=alice`);
  const port = site.port ?? (await freePort());
  setPort(configFile, port);
  await site.configure?.(init, configFile);
  let bot = await startBot();
  stack.defer(() => bot.stop());

  /** Runs commands of `init --add`, and the steps that they print: the RBAC, a restart and an approval. */
  async function add(commands: readonly string[], editConfig = (text: string): string => text): Promise<void> {
    let printed = "";
    // Without a terminal, the flag answers whether the files may change.
    for (const command of commands) printed += await init(`${command} --overwrite`);
    writeFileSync(configFile, editConfig(readFileSync(configFile, "utf8")));
    if (printed.includes("Restart the bot")) {
      await bot.stop();
      bot = await startBot();
    }
    if (printed.includes("policy apply because"))
      log((await request("#general", "policy apply because the apps need this", { checkMs: 60_000 })).text);
  }

  return { url: `http://127.0.0.1:${port}`, home, cluster, slack, cli, kubectl, request, approveWaiting, add };
}

export async function startCluster(stack: AsyncDisposableStack, name: string, site: Site): Promise<TestCluster> {
  const cluster = await startTestCluster({ name, environment: { ...process.env, TEST_KUBECONFIG: "" } });
  stack.defer(() => cluster.stop());
  for (const namespace of site.namespaces) await createNamespace(cluster, namespace);
  for (const path of site.prerequisites ?? []) await output(cluster.kubectl("admin", "apply", "-f", path));

  const stopped = new AbortController();
  const providing = provideVolumes(cluster, stopped.signal);
  stack.defer(() => {
    stopped.abort();
    return providing;
  });
  return cluster;
}

/** The bot gets an account of its own, because the test bed's rights are bound to the other ones. */
async function writeKubeconfig(cluster: TestCluster, file: string): Promise<void> {
  const admin = (line: string) => output(cluster.kubectl("admin", ...line.split(" ")));
  await createNamespace(cluster, "bot");
  await admin("-n bot create serviceaccount bot");
  const users = [
    { context: "admin", user: "admin", token: cluster.tokenOf("admin") },
    { context: "bot", user: "bot", token: (await admin("-n bot create token bot --duration=24h")).trim() },
  ];
  writeFileSync(file, kubeconfigText(cluster, users, "admin"), { mode: 0o600 });
}

/** The default port may be in use on this machine. */
function setPort(configFile: string, port: number): void {
  const config = parseDocument(readFileSync(configFile, "utf8"));
  config.setIn(["http", "port"], port);
  writeFileSync(configFile, config.toString());
}

function startSlack({ channels = [], slackSignIn }: Site & Additions) {
  const [general] = privateChannels;
  const own = channels.map((channel, index) => ({ ...general, id: `C0APP${index}`, name: channel.slice(1) }));
  const signIn = slackSignIn && { signIn: slackSignIn };
  return startLocalSlack({ port: 0, limits: "off", channels: [...privateChannels, ...own], ...signIn });
}

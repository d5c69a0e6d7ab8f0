// A company that has a cluster, a Slack workspace and an admin with a shell. The bot has only the rights that the admin installs.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { promisify } from "node:util";
import type { LocalSlackOptions } from "../../../demo/slack/local-slack.ts";
import { startLocalSlack } from "../../../demo/slack/start.ts";
import { startTestCluster } from "../../cluster/start.ts";
import { until } from "../../cluster/until.ts";
import { commandsUnder } from "../../docs/shell-commands.ts";
import { temporaryDirectory } from "../../store/samples.ts";
import { installedPackage } from "../../support/installed.ts";
import { privateChannels } from "../../support/private-channels.ts";
import { openChat } from "../chat.ts";
import { busyboxLayer, layerOf, pushImage, registry } from "../images.ts";
import { nodeAddress, relayToLoopback } from "../network.ts";
import { pushBotImage } from "../product.ts";

export const inPod = "kubectl -n countersign exec deployment/countersign -- node /app/dist/src/cli.js";
export const initFlags = `--runs-on cluster --image ${registry}/countersign --name production --policy two-approvals --engineers ana --approvers ben,chloe,finn`;

export async function startCompany(t: TestContext, slackOptions: Partial<LocalSlackOptions> = {}) {
  const cluster = await startTestCluster();
  const slack = await startLocalSlack({
    port: 0,
    limits: "off",
    host: nodeAddress,
    channels: privateChannels,
    ...slackOptions,
  });
  const port = Number(new URL(slack.apiUrl).port);
  const relay = await relayToLoopback(nodeAddress, port, port);
  const [cwd, bin] = [temporaryDirectory(t), temporaryDirectory(t)];
  const { root, cli } = await installedPackage();
  const { TEST_RELEASED = "" } = process.env;
  const released = { source: join(TEST_RELEASED, "source"), image: join(TEST_RELEASED, "image") };
  const current = { source: root, image: process.env.TEST_IMAGE };
  for (const [name, file] of Object.entries({ countersign: cli, released: join(released.source, "dist/src/cli.js") }))
    writeFileSync(join(bin, name), `#!/bin/sh\nexec node ${file} "$@"\n`, { mode: 0o755 });
  symlinkSync(join(root, "deploy"), join(cwd, "deploy"));
  const tokens = { SLACK_API_URL: slack.apiUrl, SLACK_BOT_TOKEN: slack.botToken, SLACK_APP_TOKEN: slack.appToken };
  const env = { ...process.env, ...tokens, PATH: `${bin}:${process.env.PATH}` };
  t.after(async () => {
    relay.close();
    await slack.stop();
  });

  /** Throws unless it exits with 0. */
  async function run(command: string): Promise<string> {
    const running = promisify(execFile)("/bin/sh", ["-ec", `exec </dev/null 2>&1\n${command}`], { cwd, env });
    const { stdout } = await running.catch((error) => assert.fail(`${command}\n${error.stdout}`));
    console.log(`$ ${command}\n${stdout.trimEnd().replace(/^/gm, "    ")}`);
    return stdout;
  }

  /** There is no Docker here, so the files that the Dockerfile's steps made are pushed under the printed name. */
  async function pushNamedImage(printed: string, product = current): Promise<void> {
    const name = /docker .*\/(countersign:[\w.-]+)/.exec(printed)?.[1];
    if (name !== undefined) await pushBotImage(name, product);
  }

  /** Runs `init`, and the commands that it prints. */
  async function init(flags: string, program = "countersign"): Promise<string> {
    const printed = await run(`${program} init ${flags}`);
    await pushNamedImage(printed, program === "released" ? released : current);
    await install(printed);
    return printed;
  }

  /** Runs the commands that `init` has printed. Only the address of Slack is added. */
  async function install(printed: string): Promise<void> {
    const address = `--set-json 'env=${JSON.stringify([{ name: "SLACK_API_URL", value: slack.apiUrl }])}'`;
    for (const [command] of printed.slice(printed.indexOf("\nNext:\n")).matchAll(/(?<=^ {3})\S.*/gm))
      if (!/\bdocker /.test(command)) await run(command.startsWith("helm ") ? `${command} ${address}` : command);
    await run("kubectl -n countersign rollout status deployment --timeout=2m");
    await slack.waitForConnections(1, 60_000);
  }

  /** `values` has what stands for the page's placeholders, such as `FILE`. */
  async function follow(page: string, heading: string, values: Record<string, string> = {}): Promise<string> {
    let printed = "";
    for (const command of commandsUnder(`docs/${page}.md`, heading))
      printed += await run(command.replace(/\b[A-Z]+\b/g, (word) => values[word] ?? word));
    await pushNamedImage(printed);
    return printed;
  }

  const chat = openChat(slack);
  /** Plays a step that makes a request, and checks that one approval is not enough. */
  async function approve(step: string, file = ""): Promise<void> {
    await chat.say(step, file);
    await chat.waitFor(/2 approvals/, 15_000);
    // A card gets its buttons once its diff is attached. Until then, a vote would go to the card before it.
    await chat.waitFor(/\[Review and approve\] \[Deny\] \[⋯/, 15_000);
    assert.doesNotMatch(await chat.say("ben: approve"), /has all approvals/);
    await chat.say("chloe: approve");
  }

  /** Asks as Ana, and waits for the result. */
  async function change(command: string, file = ""): Promise<string> {
    await approve(`ana: ${command}`, file);
    return chat.waitFor(/done and verified|Job \S+ failed/i);
  }

  /** What the running container answers, once the old pods have gone. */
  async function servedVersion(): Promise<string> {
    await run("kubectl -n shop wait --for=jsonpath={.status.terminatingReplicas}=0 deployment/checkout");
    return run("kubectl -n shop exec deployment/checkout -- wget -qO- 127.0.0.1:8080");
  }

  /** The bot's working set, which counts against its limit. */
  async function podMegabytes(): Promise<number> {
    const top = ["top", "pod", "-n", "countersign", "-l", "app.kubernetes.io/name=countersign"];
    const read = async () => /(\d+)Mi/.exec((await cluster.kubectl("admin", ...top)).stdout)?.[1];
    return Math.round(
      (Number(await until({ what: "the pod's metrics", withinMs: 90_000, everyMs: 2_000 }, read)) * 2 ** 20) / 1e6,
    );
  }

  // The test bed's rights would hide a missing one.
  await run(`kubectl delete -f ${process.cwd()}/test/cluster/objects/rights.yaml`);
  await run("kubectl create namespace shop");
  for (const version of ["v1", "v2"]) {
    const layers = [busyboxLayer(), layerOf({ "/www/index.html": version })];
    await pushImage(`checkout:${version}`, layers, { Cmd: ["httpd", "-f", "-p", "8080", "-h", "/www"], User: "1000" });
  }
  return {
    cluster,
    slack,
    cwd,
    env,
    run,
    init,
    install,
    pushNamedImage,
    follow,
    approve,
    change,
    servedVersion,
    podMegabytes,
    ...chat,
  };
}

export const checkoutManifest = (version: string): string => `apiVersion: apps/v1
kind: Deployment
metadata: { name: checkout, namespace: shop }
spec:
  selector: { matchLabels: { app: checkout } }
  template:
    metadata: { labels: { app: checkout } }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: web
          image: ${registry}/checkout:${version}
          readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1 }
`;

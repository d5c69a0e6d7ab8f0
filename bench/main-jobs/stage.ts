// Installs the package beside a real control plane, with sign-in, agents and the web page, and signs its people in.
import { readFileSync, writeFileSync } from "node:fs";
import { originOf, webOriginOf } from "../../demo/sign-in/addresses.ts";
import { IDP_CLIENT, LOGIN_CLIENT, SLACK_CLIENT } from "../../demo/sign-in/section.ts";
import { startDemoSignIn } from "../../demo/sign-in/start.ts";
import { type Installation, install } from "../../test/apps/installation.ts";
import { freePort } from "../../test/cluster/ports.ts";
import { output } from "../../test/cluster/test-cluster.ts";
import { addSettings } from "../../test/node/guide/settings.ts";
import { tokenSigner } from "../../test/support/agents.ts";
import { sendCommand } from "../../test/support/chat.ts";
import { openPlainBrowser } from "../../test/support/plain-browser.ts";
import { ana, ben, dev } from "../../test/support/test-env.ts";
import { startLogNode } from "../support/log-node.ts";
import { apps, mostLogLines } from "./app.ts";

export interface Stage extends Installation {
  readonly webUrl: string;
  /** Ana's, for MCP. */
  readonly token: string;
  /** Runs kubectl as the cluster's admin, and returns what it prints. */
  admin(line: string, input?: string): Promise<string>;
}

/** People don't send this much, so the defaults would refuse it. */
const rates = {
  limits: { commandsPerMinute: 1_000, votesPerMinute: 1_000 },
  agents: { limits: { callsPerMinute: 10_000, callsPerMinuteOfAgent: 10_000, proposalsPerHour: 200 } },
};

export async function startStage(stack: AsyncDisposableStack, env: NodeJS.ProcessEnv): Promise<Stage> {
  const ports = { botPort: await freePort(), idpPort: await freePort() };
  const signIn = stack.adopt(await startDemoSignIn(ports), (started) => started.stop());
  const webUrl = webOriginOf(ports.botPort);

  async function configure(init: (command: string) => Promise<string>, configFile: string): Promise<void> {
    // `init` takes only addresses with TLS. The configuration also takes loopback without it.
    const addresses = `--url ${originOf(ports.botPort)} --issuer ${signIn.idp.issuer}`.replaceAll("http:", "https:");
    const clients = `--client-id ${IDP_CLIENT} --slack-client-id ${SLACK_CLIENT}`;
    const groups = "--idp-engineers engineers --idp-approvers payments-leads";
    await init(`countersign init --add sign-in ${addresses} ${clients} ${groups} --overwrite`);
    writeFileSync(configFile, readFileSync(configFile, "utf8").replaceAll("https://127.0.0.1", "http://127.0.0.1"));

    const provider = { signingAlgorithm: "ES256", scopes: ["openid", "profile", "email", "groups"] };
    addSettings(configFile, {
      identity: { allowHttpLoopback: true, provider },
      agents: { approvers: ["approvers"], oauth: { loginClientId: LOGIN_CLIENT } },
      web: { baseUrl: webUrl },
    });
    addSettings(configFile, rates);
  }

  const site = {
    namespaces: apps.map(({ namespace }) => namespace),
    port: ports.botPort,
    slackSignIn: signIn.slack,
    env: {
      OIDC_CLIENT_SECRET: signIn.secrets.providerClientSecret,
      SLACK_CLIENT_SECRET: signIn.secrets.slackClientSecret,
      ...env,
    },
    configure,
  };
  const installation = await install(stack, site, () => undefined);
  const { cluster } = installation;
  const admin = (line: string, input = "") => output(cluster.kubectlWithInput("admin", input, ...line.split(" ")));

  await admin("create clusterrolebinding ana --clusterrole=view --user=oidc:ana@acme-robotics.example");
  stack.defer(await startLogNode(cluster, mostLogLines));
  await logIn(installation, ana, "Ana");
  await logIn(installation, ben, "Ben");
  await logIn(installation, dev, "Dev");
  return { ...installation, webUrl, token: tokenSigner(signIn.idp, ports).tokenFor(ana), admin };
}

async function logIn(installation: Installation, user: string, name: string): Promise<void> {
  const answer = await sendCommand(installation, user, "login");
  const [link] = /http:\S+\/login\?s=[\w-]{43}/.exec(answer) ?? [];
  if (link === undefined) throw new Error(`login gave no link: ${answer}`);

  const browser = openPlainBrowser({ stopAt: [] });
  let page = await browser.open(link.replace("/login?", "/login/slack?"));
  for (const button of [name, `Sign in as ${name}`, "Yes, link them"]) page = await browser.press(page, button);
}

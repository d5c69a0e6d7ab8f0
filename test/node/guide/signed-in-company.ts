// A company before the guide: the chart is installed with sign-in, and people have standing rights.
import assert from "node:assert/strict";
import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { demoPeople } from "../../../demo/idp/people.ts";
import { identitySection } from "../../../demo/sign-in/section.ts";
import { startDemoSignIn } from "../../../demo/sign-in/start.ts";
import { freePort } from "../../cluster/ports.ts";
import { until } from "../../cluster/until.ts";
import { openPlainBrowser } from "../../support/plain-browser.ts";
import { busybox } from "../images.ts";
import { initFlags, startCompany } from "../installed/company.ts";
import { nodeAddress, relayToLoopback } from "../network.ts";
import { startIngress } from "./ingress.ts";
import { addSettings } from "./settings.ts";
import { createShop } from "./shop.ts";

export const oldTag = "0.2.0-000000000000";
export const anaUser = "oidc:ana@acme-robotics.example";

const subjects = {
  owner: "/CN=owner",
  ana: `/CN=${anaUser}/O=oidc:sre`,
  emergency: "/CN=emergency/O=emergency-admins",
};
const impersonation = {
  user: { claim: "email", prefix: "oidc:" },
  groups: { from: "idp", prefix: "oidc:", only: ["developers", "sre"] },
};

export async function startSignedInCompany(t: TestContext) {
  const ingress = await startIngress(t);
  const ports = { botPort: ingress.port, idpPort: await freePort() };
  const people = demoPeople.map((person, index) => ({ ...person, groups: [index === 0 ? "sre" : "developers"] }));
  const signIn = await startDemoSignIn(ports, people);
  const relay = await relayToLoopback(nodeAddress, ports.idpPort, ports.idpPort);
  t.after(() => Promise.all([relay.close(), signIn.stop()]));
  const company = await startCompany(t, { host: "127.0.0.1", signIn: signIn.slack });
  const { cwd, env, run, slack } = company;
  writeFileSync(join(cwd, "ingress.pem"), ingress.caPem);
  for (const [name, subject] of Object.entries(subjects)) await writeKubeconfig(company, name, subject);
  await run(`kubectl create clusterrolebinding my-admin --clusterrole=cluster-admin --user=owner
kubectl create clusterrolebinding sre-admin --clusterrole=cluster-admin --group=oidc:sre
kubectl create clusterrolebinding developers-edit --clusterrole=edit --group=oidc:developers`);
  const testBed = `kubectl --kubeconfig ${env.KUBECONFIG}`;

  /** Later commands run with this person's credential. */
  function actAs(name: keyof typeof subjects): void {
    env.KUBECONFIG = join(cwd, `${name}.kubeconfig`);
  }

  /** Services don't route here, so the ingress must learn each new pod's address. */
  async function waitForBot(): Promise<void> {
    const pods = "pods -n countersign -l app.kubernetes.io/name=countersign";
    await run(`${testBed} -n countersign rollout status deployment/countersign --timeout=2m`);
    const read = async () => /^[\d.]+$/.exec(await run(`${testBed} get ${pods} -o jsonpath={..podIP}`))?.[0];
    ingress.leadTo(await until({ what: "the bot's only pod", withinMs: 60_000, everyMs: 2_000 }, read));
    await slack.waitForConnections(1, 60_000);
  }

  actAs("owner");
  await installWithSignIn(company, ports, signIn.secrets);
  await createShop(company);
  await waitForBot();
  for (const name of ["Ana", "Ben", "Chloe"]) await logIn(company, name);
  return { ...company, logIn: (name: string) => logIn(company, name), ingress, testBed, actAs, waitForBot };
}

async function writeKubeconfig({ run, cluster }, name: string, subject: string): Promise<void> {
  const pki = join(process.env.KUBECONFIG, "../../pki");
  const config = `kubectl --kubeconfig ${name}.kubeconfig config`;
  await run(`openssl req -new -newkey ed25519 -nodes -keyout ${name}.key -subj '${subject}' |
  openssl x509 -req -CA ${pki}/ca.crt -CAkey ${pki}/ca.key -days 1 -out ${name}.crt
${config} set-cluster production --server ${cluster.server} --certificate-authority ${pki}/ca.crt
${config} set-credentials ${name} --client-certificate ${name}.crt --client-key ${name}.key
${config} set-context production --cluster production --user ${name}
${config} use-context production`);
}

/** The bot takes a sign-in without TLS only from loopback, so sidecars lead from there to the node. */
const loopbackSidecar = (port: number | string) => ({
  name: `relay-${port}`,
  image: busybox,
  restartPolicy: "Always",
  securityContext: { runAsUser: 65532 },
  command: ["sh", "-c", `trap exit TERM; nc -ll -p ${port} -e nc ${nodeAddress} ${port} & wait`],
});

async function installWithSignIn({ cwd, run, slack, install, pushNamedImage }, ports, secrets): Promise<void> {
  const printed = await run(`countersign init ${initFlags} --cluster-users ana=${anaUser}`);
  const variables = {
    OIDC_CLIENT_SECRET: secrets.providerClientSecret,
    SLACK_CLIENT_SECRET: secrets.slackClientSecret,
  };
  for (const pair of Object.entries(variables)) appendFileSync(join(cwd, "countersign.env"), `${pair.join("=")}\n`);
  addSettings(join(cwd, "countersign.yaml"), identitySection(ports));
  addSettings(join(cwd, "countersign.yaml"), {
    clusters: [{ name: "production", impersonation }],
    limits: { commandsPerMinute: 600, votesPerMinute: 600 },
  });
  addSettings(join(cwd, "values.yaml"), {
    image: { tag: oldTag },
    http: { enabled: true },
    secrets: Object.keys(variables).map((key) => ({ env: key, secret: "countersign", key })),
    initContainers: [ports.idpPort, new URL(slack.apiUrl).port].map(loopbackSidecar),
  });
  await run("countersign rbac --write");
  await pushNamedImage(printed.replaceAll(/(?<=\/countersign:)[\w.-]+/g, oldTag));
  await install(printed);
}

async function logIn({ say, waitFor }, name: string): Promise<void> {
  const [link] = /http:\/\/127\.0\.0\.1:\d+\/login\?s=[\w-]{43}/.exec(await say(`${name}: login`));
  const browser = openPlainBrowser({ stopAt: [] });
  let page = await browser.open(link.replace("/login?", "/login/slack?"));
  for (const button of [name, `Sign in as ${name}`, "Yes, link them"]) page = await browser.press(page, button);
  assert.match(page.html, /You are signed in/);
  await waitFor(/account was linked/);
}

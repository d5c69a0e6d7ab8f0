// Starts a test environment with agents: the demo's provider, six linked users, and tokens without a browser.
import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after } from "node:test";
import { DEMO_BOT } from "../../demo/cluster/seed/demo.ts";
import { signInRights } from "../../demo/cluster/seed/rights.ts";
import type { LocalIdp } from "../../demo/idp/idp.ts";
import { type DirectoryPerson, demoPeople } from "../../demo/idp/people.ts";
import { originOf, type SignInAddresses } from "../../demo/sign-in/addresses.ts";
import { agentsSection, identitySection, impersonationLines } from "../../demo/sign-in/section.ts";
import { startDemoSignIn } from "../../demo/sign-in/start.ts";
import { acceptFile, acceptLine } from "../../src/app/stored-policy.ts";
import { hashRecord } from "../../src/audit/chain.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { type AgentScope, agentScopes } from "../../src/core/config/agent-oauth.ts";
import { newNonce } from "../../src/core/ids.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { openStore } from "../../src/store/open.ts";
import { freePort } from "../cluster/ports.ts";
import { silent } from "../store/samples.ts";
import {
  ana,
  type BotEnv,
  ben,
  chloe,
  dev,
  eve,
  finn,
  startTestEnv,
  type Teardown,
  type TestEnv,
  type TestEnvOptions,
} from "./test-env.ts";

/** In the order of `demoPeople`. */
const users = [ana, ben, chloe, dev, eve, finn];

export interface AgentTestEnvOptions extends Pick<TestEnvOptions, "config" | "podReadyMs" | "program"> {
  /** Member ids of those who have not typed `/ops login`. */
  readonly unlinked?: readonly string[];
  /** Starts the cluster and Slack, for a test that needs more beside them. */
  readonly start?: typeof startTestEnv;
  /** Runs before the bot's first start. */
  readonly seed?: (testEnv: TestEnv) => Promise<void>;
  /** For each start of the bot, such as its clock. */
  readonly bot?: Parameters<TestEnv["startBot"]>[0];
}

export interface TokenOptions {
  /** Default: `test-agent`. */
  readonly client?: string;
  /** Default: both. */
  readonly scopes?: readonly AgentScope[];
  /** Over the usual ones; undefined leaves one out. */
  readonly claims?: Readonly<Record<string, unknown>>;
}

export interface AgentTestEnv extends TestEnv {
  readonly baseUrl: string;
  readonly mcpUrl: string;
  readonly idp: LocalIdp;
  /** An access token of the demo's provider, good for a month so that a test may move the clock. */
  tokenFor(user: string, options?: TokenOptions): string;
  /** Starts the bot again with this text accepted. */
  reconfigure(change: (text: string) => string): Promise<void>;
}

/** To be awaited while the file is read; the bot runs when it resolves, and ends after the file's last test. */
export async function sharedAgentTestEnv(options: AgentTestEnvOptions = {}): Promise<AgentTestEnv> {
  const cleanUp: (() => Promise<void>)[] = [];
  after(async () => {
    for (const work of cleanUp.reverse()) await work();
  });
  return startAgentTestEnv({ after: (work) => void cleanUp.push(work) }, options);
}

/** `options.config` gets a text that ends with the section `agents`, so keys of it can be appended. */
export async function startAgentTestEnv(t: Teardown, options: AgentTestEnvOptions = {}): Promise<AgentTestEnv> {
  const addresses = { botPort: await freePort(), idpPort: await freePort() };
  const { idp, slack, secrets, stop } = await startDemoSignIn(addresses);
  t.after(stop);
  const { config = (text: string) => text, unlinked = [], bot = {}, start = startTestEnv } = options;
  const testEnv = await start(t, {
    ...options,
    config: (text) => config(withAgents(text, addresses)),
    slack: { signIn: slack },
    identitySecrets: secrets,
  });
  const { access } = readConfig(testEnv.configFile);
  if (access.roles.length === 0)
    testEnv.cluster.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: access.namespace } });
  for (const object of signInRights(DEMO_BOT, access)) testEnv.cluster.objects.put(object);
  await link(testEnv, { issuer: idp.issuer, who: users.filter((user) => !unlinked.includes(user)) });
  await options.seed?.(testEnv);
  await testEnv.startBot(bot);
  return {
    ...testEnv,
    ...tokenSigner(idp, addresses),
    idp,
    async reconfigure(change) {
      await testEnv.stopBot();
      writeFileSync(testEnv.configFile, change(readFileSync(testEnv.configFile, "utf8")));
      const changed = readConfig(testEnv.configFile);
      writeFileSync(acceptFile(changed), `${acceptLine(changed.policy.digest)}\n`);
      await testEnv.startBot(bot);
    },
  };
}

export function tokenSigner(
  idp: LocalIdp,
  addresses: SignInAddresses,
): Pick<AgentTestEnv, "baseUrl" | "mcpUrl" | "tokenFor"> {
  const baseUrl = originOf(addresses.botPort);
  const mcpUrl = `${baseUrl}/mcp`;
  return {
    baseUrl,
    mcpUrl,
    tokenFor(user, { client = "test-agent", scopes = agentScopes, claims = {} } = {}) {
      const iat = Math.floor(Date.now() / 1000);
      const who = { iss: idp.issuer, sub: personOf(user).subject, client_id: client };
      return idp.sign(
        { ...who, aud: mcpUrl, scope: scopes.join(" "), iat, exp: iat + 30 * 86_400, ...claims },
        "at+jwt",
      );
    },
  };
}

export function withAgents(text: string, addresses: SignInAddresses): string {
  const known = text
    .replace("    default: true\n", `    default: true\n${impersonationLines}`)
    .replace(/^ {4}slackUserGroup: "@([a-z-]+)".*$/gm, "$&\n    idpGroups: $1")
    .replace("http:\n  port: 0", `http:\n  port: ${addresses.botPort}`);
  return `${known}${identitySection(addresses)}${agentsSection}`;
}

function personOf(user: string): DirectoryPerson {
  const person = demoPeople[users.indexOf(user)];
  if (person === undefined) throw new Error(`${user} is none of the demo's people`);
  return person;
}

/** The rows that `/ops login` leaves, written before the bot opens its store. */
export async function link(
  testEnv: BotEnv,
  { issuer, who }: { readonly issuer: string; readonly who: readonly string[] },
) {
  const means = { clock: systemClock, random: randomBytes, log: silent, seal: hashRecord };
  const store = await openStore({ directory: join(testEnv.directory, "data"), ...means });
  const times = { linkedAt: Date.now(), seenAt: Date.now(), steppedUpAt: null };
  const written = store.transact(async (tx) => {
    for (const userId of who) {
      const { subject, userName: email, groups } = personOf(userId);
      await tx.links.insert({
        id: newNonce(randomBytes),
        endedAt: null,
        revision: 1,
        account: { enterpriseId: null, teamId: testEnv.slack.team.id, userId },
        link: { issuer, subject, claims: { email }, groups, ...times },
      });
    }
  });
  await written.finally(() => store.close());
}

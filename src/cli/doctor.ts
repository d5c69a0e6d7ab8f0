// `countersign doctor`: checks everything that the bot depends on and says how to fix problems. Changes nothing.

import { findBot } from "../app/server/control-client.ts";
import { readVersion } from "../app/version.ts";
import { isConfigErrors } from "../config/load.ts";
import { renderConfigErrors } from "../config/problem.ts";
import type { Config } from "../core/config/config.ts";
import { redact } from "../core/secrets/secrets.ts";
import { parseOptions } from "../core/text/cli-options.ts";
import { errorMessage } from "../core/text/error-message.ts";
import { counted } from "../core/text/plural.ts";
import { systemClock } from "../core/time/system-clock.ts";
import { inspectCluster } from "../integrations/kubernetes/inspect.ts";
import { makeClients } from "../integrations/slack/clients.ts";
import { makeDirectory } from "../integrations/slack/directory.ts";
import { memoizedApi } from "../integrations/slack/memoized-api.ts";
import { probeSlack, type SlackProbeResult } from "../integrations/slack/probe.ts";
import { retryingApi } from "../integrations/slack/retrying-api.ts";
import { fetchWorkspace } from "../integrations/slack/workspace.ts";
import type { CliRun } from "./commands.ts";
import { type NamedDatabase, namedDatabase } from "./database.ts";
import { checkAccepted } from "./doctor/accepted.ts";
import { checkAccounts } from "./doctor/accounts.ts";
import { checkAgentTokens } from "./doctor/agent-tokens.ts";
import { checkArchive } from "./doctor/archive.ts";
import { checkAuditLog } from "./doctor/audit-log.ts";
import { checkCallers } from "./doctor/callers.ts";
import { checkChanges } from "./doctor/changes.ts";
import { checkChannels } from "./doctor/channels.ts";
import { checkCheckpoints } from "./doctor/checkpoints.ts";
import { checkClocks } from "./doctor/clocks.ts";
import { checkClusters } from "./doctor/clusters.ts";
import { checkDatabase } from "./doctor/database.ts";
import { type Check, type CheckContext, type Finding, fail, ok, type Slack, warn } from "./doctor/finding.ts";
import { checkGrantEnds } from "./doctor/grant-ends.ts";
import { checkGroups } from "./doctor/groups.ts";
import { checkHelm } from "./doctor/helm.ts";
import { checkIdentity } from "./doctor/identity.ts";
import { checkImpersonation } from "./doctor/impersonation.ts";
import { checkKeys } from "./doctor/keys.ts";
import { checkProxy } from "./doctor/proxy.ts";
import { checkPublicServers } from "./doctor/public-servers.ts";
import { checkQueue } from "./doctor/queue.ts";
import { checkRights } from "./doctor/rights.ts";
import { checkScopes } from "./doctor/scopes.ts";
import { checkStore } from "./doctor/store.ts";
import { checkSystems } from "./doctor/systems.ts";
import { checkTokens } from "./doctor/tokens.ts";
import { checkWebhook } from "./doctor/webhook.ts";
import { openLog } from "./log.ts";
import { configFile, given, readConfigFile } from "./settings.ts";

export const doctor: CliRun = async (argv, env) => {
  const { values } = parseOptions({ args: [...argv], options: { config: { type: "string" } }, strict: true });
  const file = configFile(values.config, env);
  const told: Finding[] = [];
  const report = (findings: readonly Finding[]): void => {
    told.push(...findings);
    process.stdout.write(findings.map((finding) => withoutSecrets(lineOf(finding), env)).join(""));
  };
  const config = checkConfigFile(file, report);
  report(checkProxy());
  const auth = await trySlackToken("auth.test", env.SLACK_BOT_TOKEN, env);
  const socket = await trySlackToken("apps.connections.open", env.SLACK_APP_TOKEN, env);
  report(checkTokens({ auth, socket, hasSigningSecret: (env.SLACK_SIGNING_SECRET ?? "") !== "" }));
  if (config !== null) await runChecks(config, { auth, env, tell: report });
  const count = (level: Finding["level"]) => told.filter((finding) => finding.level === level).length;
  process.stdout.write(`\n${count("ok")} ok, ${counted(count("warn"), "warning")}, ${count("fail")} failed\n`);
  return count("fail") > 0 ? 1 : 0;
};

type Report = (findings: readonly Finding[]) => void;

function checkConfigFile(file: string, report: Report): Config | null {
  const what = "configuration and policy";
  try {
    const config = readConfigFile(file);
    if (isConfigErrors(config)) {
      report([
        fail(what, renderConfigErrors(config), "Fix each line that is named. To check again: countersign policy check"),
      ]);
      return null;
    }
    report([
      ok(what, `${file} is valid: ${counted(config.policy.rules.length, "rule")}, policy ${config.policy.digest}.`),
    ]);
    report(
      (config.warnings ?? []).map((says) =>
        warn("policy", says, "The policy works, but check that this is what you mean."),
      ),
    );
    return config;
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
    const fix = "Copy countersign.example.yaml to countersign.yaml and edit it, or use --config FILE.";
    report([fail(what, isMissing ? `${file} not found.` : errorMessage(error), fix)]);
    return null;
  }
}

async function trySlackToken(
  method: "auth.test" | "apps.connections.open",
  token: string | undefined,
  env: NodeJS.ProcessEnv,
): Promise<SlackProbeResult | null> {
  if (token === undefined || token === "") return null;
  return probeSlack(method, { token, apiUrl: given(env.SLACK_API_URL), clock: systemClock });
}

const checks: readonly (readonly [string, Check])[] = [
  ["changes", checkChanges],
  ["accepted configuration", checkAccepted],
  ["scopes", checkScopes],
  ["channels", checkChannels],
  ["groups", checkGroups],
  ["sign-in", checkIdentity],
  ["agents' tokens", checkAgentTokens],
  ["outside systems", checkSystems],
  ["alert webhook", checkWebhook],
  ["approval service", checkCallers],
  ["clusters", checkClusters],
  ["rights", checkRights],
  ["ends of grants", checkGrantEnds],
  ["addresses for people", checkPublicServers],
  ["impersonation", checkImpersonation],
  ["accounts", checkAccounts],
  ["Helm", checkHelm],
  ["clocks", checkClocks],
  ["data directory", checkStore],
  ["database", checkDatabase],
  ["keys", checkKeys],
  ["queue", checkQueue],
  ["checkpoints", checkCheckpoints],
  ["archive", checkArchive],
  ["audit log", checkAuditLog],
];

async function runChecks(
  config: Config,
  by: { readonly auth: SlackProbeResult | null; readonly env: NodeJS.ProcessEnv; readonly tell: Report },
): Promise<void> {
  const clock = systemClock;
  const version = readVersion();
  const clusters = await Promise.all(config.clusters.map((cluster) => inspectCluster(cluster, { clock, version })));
  const slack = by.auth === null ? null : await slackOf(config, by.auth, by.env);
  const bot = await findBot(config.dataDirectory).catch(() => null);
  const { database, findings } = databaseFor(config, by.env);
  by.tell(findings);
  const context: CheckContext = {
    config,
    slack,
    clusters,
    bot,
    database,
    env: by.env,
    secrets: { named: (name) => by.env[name] },
  };
  try {
    for (const [what, check] of checks) {
      by.tell(
        await check(context).catch((error: unknown) => [
          fail(
            what,
            `Check failed: ${errorMessage(error)}`,
            "Fix the problems above first, then run countersign doctor again.",
          ),
        ]),
      );
    }
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.close()));
  }
}

function databaseFor(
  config: Config,
  env: NodeJS.ProcessEnv,
): { readonly database: NamedDatabase | null; readonly findings: readonly Finding[] } {
  try {
    return { database: namedDatabase(config, env), findings: [] };
  } catch (error) {
    return {
      database: null,
      findings: [fail("database", errorMessage(error), "The bot does not start until this is fixed.")],
    };
  }
}

/** Slack allows about twenty calls a minute about channels and groups. */
const slackWithinMs = 60_000;

async function slackOf(config: Config, auth: SlackProbeResult, env: NodeJS.ProcessEnv): Promise<Slack> {
  if (!auth.ok) return { auth, open: null };
  const log = openLog("silent");
  const apiUrl = given(env.SLACK_API_URL);
  const clients = makeClients({ botToken: env.SLACK_BOT_TOKEN ?? "", ...(apiUrl === null ? {} : { apiUrl }), log });
  const home = await fetchWorkspace(clients.lookup);
  // Each group and channel is checked separately, and many of them at once.
  const api = memoizedApi(retryingApi(clients.lookup, { clock: systemClock, forMs: slackWithinMs }));
  const groupMaxAgeMs = () => config.limits.slackGroupCacheTtlMs;
  const directory = (groups: Config["policy"]["groups"]) =>
    makeDirectory({
      api,
      home,
      clock: systemClock,
      log,
      groups: () => groups,
      groupMaxAgeMs,
      restricting: () => new Set(groups.map((group) => group.name)),
    });
  return { auth, open: { api, directory } };
}

const marks = { ok: "ok  ", warn: "warn", fail: "FAIL" } as const;

function lineOf({ level, what, saw, fix }: Finding): string {
  const first = `${marks[level]}  ${what}: ${saw}\n`;
  return fix === "" ? first : `${first}      → ${fix}\n`;
}

/** Redacts the environment's secrets, whichever check put them into a message. */
function withoutSecrets(line: string, env: NodeJS.ProcessEnv): string {
  const secrets = [env.SLACK_BOT_TOKEN, env.SLACK_APP_TOKEN, env.SLACK_SIGNING_SECRET, env.REDIS_URL];
  return secrets.reduce<string>(
    (text, secret) => (secret === undefined || secret === "" ? text : text.replaceAll(secret, "[redacted]")),
    redact(line),
  );
}

// Sets up what the end-to-end load runs on: replicas of a built program, with a PostgreSQL, a Slack and a cluster of their own.
import { cpSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type CountingProxy, startCountingProxy } from "../test/postgres/counting-proxy.ts";
import { startServer } from "../test/postgres/server.ts";
import type { Teardown } from "../test/support/test-env.ts";
import { type Shipped, startShipped } from "./shipped.ts";
import { benchConfig } from "./support/bench-config.ts";
import type { Round, RoundResult } from "./support/change-load.ts";
import { manyExecutions } from "./support/change-workspace.ts";
import { type Part, startPart } from "./support/start-part.ts";

export interface InstallationOptions {
  readonly cli: string;
  readonly directory: string;
  readonly lanes: number;
  readonly replicas?: number;
  /** A proxy before the database counts. It costs time, so nothing is timed with it. */
  readonly isCounted?: boolean;
  readonly env?: NodeJS.ProcessEnv;
}

export interface Installation {
  readonly world: Part;
  readonly cluster: Part;
  readonly replicas: readonly Shipped[];
  readonly databaseUrl: string;
  readonly proxy: CountingProxy | null;
  /** Resolves when the last message about its changes has gone out. Throws if the bot broke a rule of Slack's. */
  play(round: Round): Promise<RoundResult>;
}

interface WorldSays {
  readonly apiUrl: string;
  readonly botToken: string;
  readonly appToken: string;
  readonly requesters: readonly string[];
}

export async function startInstallation(t: Teardown, options: InstallationOptions): Promise<Installation> {
  const { cli, lanes, replicas: count = 1 } = options;
  const directory = mkdtempSync(join(options.directory, "installation-"));
  const kubeconfig = join(directory, "kubeconfig");
  const kept = <T extends { stop(): unknown }>(one: T): T => {
    t.after(async () => void (await one.stop()));
    return one;
  };
  const [server, cluster, world] = await Promise.all([
    startServer(process.env, { tls: false }).then(kept),
    startPart("change-cluster.ts", { detail: { kubeconfig, lanes } }).then(kept),
    startPart("change-world.ts", { detail: { lanes, limits: "off" } }).then(kept),
  ]);
  const proxy = options.isCounted === true ? kept(await startCountingProxy(server.url)) : null;
  const { apiUrl, botToken, appToken, requesters } = world.ready as unknown as WorldSays;
  const slack = { SLACK_API_URL: apiUrl, SLACK_BOT_TOKEN: botToken, SLACK_APP_TOKEN: appToken };
  const env = { ...slack, DATABASE_URL: proxy?.url ?? server.url, ...options.env };
  const replicas: Shipped[] = [];
  for (let index = 0; index < count; index += 1)
    replicas.push(kept(await startShipped(cli, configure(index, { directory, kubeconfig, users: requesters }), env)));
  await world.ask("connected", count);
  const play = async (round: Round): Promise<RoundResult> => {
    const result = await Promise.race([world.ask("play", round), ...replicas.map(({ died }) => died)]);
    await world.ask("quiet");
    const violations = (await world.ask("violations")) as readonly string[];
    // What comes late on a busy machine is seen in the figures; any other breach is the bot's fault.
    const wrong = violations.filter((one) => !one.startsWith("late_ack"));
    if (wrong.length > 0) throw new Error(`the bot broke ${wrong.length} rules of Slack's: ${wrong[0]}`);
    return result as RoundResult;
  };
  return { world, cluster, replicas, proxy, play, databaseUrl: server.url };
}

/** The first replica makes the keys; those after it are handed them. Returns the file. */
function configure(index: number, shared: Parameters<typeof benchConfig>[0]): string {
  const { directory } = shared;
  const own = join(directory, `replica-${index}`);
  mkdirSync(join(own, "data"), { recursive: true });
  if (index > 0) cpSync(join(directory, "replica-0", "data", "keys"), join(own, "data", "keys"), { recursive: true });
  const configFile = join(own, "countersign.yaml");
  const config = benchConfig({ ...shared, directory: own }) + manyExecutions;
  // The second place of the checkpoints is one for all.
  writeFileSync(configFile, config.replace(`${own}/checkpoints`, `${directory}/checkpoints`));
  return configFile;
}

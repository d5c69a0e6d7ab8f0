// The demo: a local Slack, a sample cluster and the bot, in one process on this machine.

import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { resourceUrl } from "../src/core/config/agent-oauth.ts";
import type { Clock } from "../src/core/ports/clock.ts";
import type { Log } from "../src/core/ports/log.ts";
import { minuteMs } from "../src/core/time/duration.ts";
import { acceptOwnChange, configText } from "./accept.ts";
import { type DemoBotOptions, loadConfigured, startConfigured, unlimitedPace } from "./bot.ts";
import { type SampleCluster, startSampleCluster } from "./cluster/cluster.ts";
import { billing } from "./cluster/seed/billing.ts";
import { botRights, DEMO_BOT, DEMO_BROKEN_IMAGES, demoTokens, seedDemo } from "./cluster/seed/demo.ts";
import { helmSample } from "./cluster/seed/helm.ts";
import { leftoverRights } from "./cluster/seed/leftover-rights.ts";
import { seedNetworkPolicy } from "./cluster/seed/network.ts";
import { seedQueryCluster } from "./cluster/seed/query-cluster.ts";
import { DEMO_REAPER, signInRights } from "./cluster/seed/rights.ts";
import { seedMigratedRollout, seedRollouts } from "./cluster/seed/rollouts.ts";
import { seedStorefront } from "./cluster/seed/storefront.ts";
import { clusterTls } from "./cluster-tls.ts";
import { type DemoCluster, ensureConfig } from "./config.ts";
import { isLibraryInstalled } from "./database/library.ts";
import { isDemoDatabase } from "./database/section.ts";
import { startDemoDatabase } from "./database/server.ts";
import { lockDirectory } from "./directory-lock.ts";
import { seedEarlierIncident } from "./earlier-incident/seed.ts";
import { seedCoupons, startDemoGit } from "./git/start.ts";
import { appRights } from "./gitops/seed.ts";
import { seedApps, startControllers } from "./gitops/start.ts";
import {
  agentGreeting,
  databaseGreeting,
  demoGreeting,
  execGreeting,
  gitGreeting,
  signInGreeting,
  webLinks,
} from "./greeting.ts";
import { verbsWithinLimits } from "./limits.ts";
import { startNightlyRuns } from "./nightly-runs.ts";
import { scenarioOf } from "./outage.ts";
import { webAddresses } from "./pager/section.ts";
import { startDemoPager } from "./pager/start.ts";
import { type DemoPlugin, pluginGreeting } from "./plugin.ts";
import { dataProgram } from "./quality/programs.ts";
import { seedQuality } from "./quality/seed.ts";
import { startDemoReaper } from "./reaper.ts";
import { DEMO_ACCOUNT } from "./runbooks.ts";
import { startPortal } from "./secrets/start.ts";
import type { SignInAddresses } from "./sign-in/addresses.ts";
import { clusterGroup } from "./sign-in/section.ts";
import { startDemoSignIn } from "./sign-in/start.ts";
import type { Clock as SlackClock } from "./slack/clock.ts";
import type { LocalSlack } from "./slack/local-slack.ts";
import { defaultChannels } from "./slack/seed.ts";
import { startLocalSlack } from "./slack/start.ts";
import { seedSpark } from "./spark/seed.ts";
import { startDemoSystems } from "./systems.ts";
import { welcomeText } from "./welcome.ts";

export interface DemoOptions {
  readonly directory: string;
  readonly fresh: boolean;
  /** Of the page; 0 takes a free one. */
  readonly port: number;
  /** A real cluster's kubeconfig, in place of the sample cluster. */
  readonly kubeconfig: string | null;
  /** Of that kubeconfig; its current one when null. */
  readonly context: string | null;
  /** For scripts: pods are ready at once, and Slack has no rate limits. */
  readonly isFast?: boolean;
  /** As people run it: it refuses what its fakes can't do, and a new one has had an incident. */
  readonly isForPeople?: boolean;
  /** For tests, whose Slack waits for a busy machine. */
  readonly slackClock?: SlackClock;
  /** For tests, whose bot waits for a busy machine too. */
  readonly clock?: Clock;
  /** The configuration in `directory` has its entry already. */
  readonly plugin?: DemoPlugin | undefined;
  readonly log: Log;
}

export interface Demo {
  readonly pageUrl: string;
  readonly welcome: string;
  readonly ended: Promise<string>;
  readonly slack: LocalSlack;
  /** Null with a real cluster. */
  readonly sample: SampleCluster | null;
  stop(): Promise<void>;
}

/** Slow enough that a rollout is seen to progress, quick enough that nobody waits for it. */
const rolloutPodMs = 5_000;
/** Checkout's release is so old that its errors are seen over time. */
const releasedMs = 12 * minuteMs;
/** The cluster has run for weeks, so its pods are there when the page is. */
const firstPodMs = 50;
/** Long enough that a card is seen to wait for a pull request's checks. */
const checksMs = 4_000;

/** Throws a sentence for the newcomer when the port is taken, another demo runs here, or the kubeconfig is not there. */
export async function startDemo(options: DemoOptions): Promise<Demo> {
  const directory = resolve(options.directory);
  const kubeconfig = options.kubeconfig === null ? null : resolve(options.kubeconfig);
  if (kubeconfig !== null && !existsSync(kubeconfig))
    throw new Error(`There is no kubeconfig at ${kubeconfig}. Leave --kubeconfig away to use the sample cluster.`);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const claimed = lockDirectory(directory, process.pid);
  const closing: (() => Promise<void> | void)[] = [() => claimed.release()];
  const stop = async (): Promise<void> => {
    for (const step of closing.splice(0).toReversed()) await step();
  };
  let isUp = false;
  try {
    if (options.fresh) empty(directory);
    const podReadyMs = (): number => (isUp && !options.isFast ? rolloutPodMs : firstPodMs);
    const sample = kubeconfig === null ? await startSample(directory, podReadyMs) : null;
    if (sample !== null) closing.push(() => sample.stop(), startNightlyRuns(sample.objects));
    const wanted = sample === null ? null : portsBeside(options.port);
    const before = configText(directory);
    const hasLibrary = isLibraryInstalled();
    const cluster = demoCluster(directory, kubeconfig, options.context);
    const kept = await ensureConfig(directory, cluster, wanted, { hasDatabase: hasLibrary });
    const configured = loadConfigured(kept.file, options.plugin?.verbs);
    acceptOwnChange(directory, before, configured.config);
    const signIn = kept.signIn === null ? null : await startDemoSignIn(kept.signIn);
    if (signIn !== null) closing.push(() => signIn.stop());
    const rights = signIn === null ? botRights : signInRights(DEMO_BOT, configured.config.access);
    for (const object of [...rights, ...leftoverRights]) sample?.objects.put(object);
    if (sample !== null) closing.push(startPortal(sample.objects, signIn === null ? DEMO_BOT : DEMO_ACCOUNT));
    if (sample !== null && signIn !== null) {
      const reaper = await startDemoReaper(
        reaperKubeconfig(sample, directory),
        configured.config.access.namespace,
        options.log,
      );
      closing.push(() => reaper.stop());
    }
    const hasGit = sample !== null && configured.config.file.gitea !== undefined;
    const git = hasGit ? await startDemoGit(directory, options.isFast ? 0 : checksMs) : null;
    if (git !== null) closing.push(git.stop);
    if (sample !== null) {
      const onApps =
        signIn === null
          ? appRights("countersign:bots", ["patch"])
          : appRights(clusterGroup("engineers"), ["get", "list"]);
      const failed = (error: unknown) => options.log.warn("gitops stand-in failed", { says: String(error) });
      const asAdmin = seedApps(sample, directory);
      if (git !== null) seedCoupons(sample.objects);
      closing.push((await startControllers(asAdmin, 1_500, failed, git?.hosted)).stop);
      for (const object of onApps) sample.objects.put(object);
    }
    const hasDatabase = configured.config.databases.some(isDemoDatabase);
    const database = hasDatabase ? await startDemoDatabase(directory, options.log) : null;
    if (database !== null) closing.push(database.stop);
    const { agents, identity: signsIn } = configured.config;
    const mcpUrl = agents === null || signsIn === null ? null : resourceUrl(signsIn.baseUrl);
    const further = [
      ...(signIn === null ? [] : signInGreeting),
      ...(mcpUrl === null ? [] : [agentGreeting(mcpUrl)]),
      ...(hasGit ? [gitGreeting] : []),
      ...(sample !== null && configured.config.podCommands.length > 0 ? execGreeting : []),
      ...(hasDatabase ? databaseGreeting : []),
    ];
    const web = webAddresses(configured.config, kept.signIn);
    const forPeople = options.isForPeople === true ? sample : null;
    const archived = forPeople ? await seedEarlierIncident(configured.config, forPeople.objects, options.log) : [];
    const slack = await startLocalSlack({
      channels: [...defaultChannels, ...archived],
      port: options.port,
      limits: options.isFast ? "off" : "on",
      ...(options.slackClock && { clock: options.slackClock }),
      dataFile: join(directory, "slack.json"),
      greeting: options.plugin
        ? pluginGreeting(options.plugin)
        : [...demoGreeting, ...further.map((step) => ({ ...step, isLater: true }))],
      completions: configured.completions,
      links: webLinks(web),
      ...(signIn === null ? {} : { signIn: signIn.slack }),
    });
    closing.push(() => slack.stop());
    if (web !== null) closing.push((await startDemoPager({ port: web.pagerPort, webUrl: web.webUrl, slack })).stop);
    const systems = await startDemoSystems(() => (sample === null ? undefined : scenarioOf(sample.objects)));
    closing.push(() => systems.stop());
    const identity = signIn?.secrets ?? null;
    const { openBroker } = systems;
    const named = (variable: string) =>
      git?.named(variable) ?? database?.named(variable) ?? systems.named(variable) ?? options.plugin?.env[variable];
    // A sample program that crashes does so in half the time that a pod takes to start.
    const uptime = sample && { minUptimeMs: options.isFast ? 2 * firstPodMs : 0.6 * rolloutPodMs };
    const limits = forPeople && { verbs: verbsWithinLimits(forPeople.objects) };
    const { log, clock } = options;
    const settings = { ...uptime, ...limits, ...(clock && { clock }) };
    const botIn: DemoBotOptions = { slack, identity, named, openBroker, log, ...settings };
    const bot = await startConfigured(
      configured,
      options.isFast ? { ...botIn, pace: unlimitedPace, joins: false } : botIn,
    );
    closing.push(() => bot.stop());
    claimed.say(slack.pageUrl);
    isUp = true;
    const welcome = welcomeText({
      pageUrl: slack.pageUrl,
      kept,
      isSample: sample !== null,
      canSignIn: signIn !== null,
      mcpUrl,
      web,
      hasGit,
      lacksDatabaseLibrary: sample !== null && !hasLibrary,
      callerPort: configured.config.file["approval-service"] === undefined ? null : bot.port,
    });
    return { pageUrl: slack.pageUrl, welcome, ended: bot.ended, slack, sample, stop };
  } catch (error) {
    await stop();
    throw portTaken(error, options.port) ?? error;
  }
}

/** Next to the page's, so that a second demo with a page of its own does not meet the first. */
function portsBeside(page: number): SignInAddresses {
  const beside = (step: number) => (page === 0 || page + step > 65_535 ? 0 : page + step);
  return { botPort: beside(100), idpPort: beside(101), pagerPort: beside(102) };
}

function reaperKubeconfig(sample: SampleCluster, directory: string): string {
  const file = join(directory, "reaper.kubeconfig");
  sample.kubeconfig(DEMO_REAPER, file);
  return file;
}

/** All but the claim, which says that this directory is in use. */
function empty(directory: string): void {
  for (const name of readdirSync(directory))
    if (name !== "demo.pid") rmSync(join(directory, name), { recursive: true, force: true });
}

function demoCluster(directory: string, kubeconfig: string | null, context: string | null): DemoCluster {
  return kubeconfig === null
    ? {
        name: "production",
        environment: "production",
        kubeconfig: join(directory, "kubeconfig"),
        context: "production",
      }
    : { name: "cluster", environment: "production", kubeconfig, context };
}

async function startSample(directory: string, podReadyMs: () => number): Promise<SampleCluster> {
  const sample = await startSampleCluster({
    name: "production",
    dataFile: join(directory, "cluster.json"),
    seed: (objects, nowMs) => {
      seedDemo(objects, nowMs);
      seedRollouts(objects);
      seedMigratedRollout(objects, clusterGroup("engineers"));
      seedSpark(objects);
      seedQuality(objects, nowMs);
      seedNetworkPolicy(objects, nowMs);
      for (const manifest of [...helmSample(), ...billing(clusterGroup("engineers"))]) objects.put(manifest);
    },
    tokens: demoTokens((user) => `${user}-${randomBytes(16).toString("hex")}`),
    brokenImages: DEMO_BROKEN_IMAGES,
    program: dataProgram,
    clock: { kind: "real", agoMs: releasedMs },
    podReadyMs,
    tls: clusterTls(Date.now()),
  });
  seedStorefront(sample.objects, clusterGroup("engineers"));
  seedQueryCluster(sample.objects);
  sample.kubeconfig(DEMO_BOT, join(directory, "kubeconfig"));
  sample.kubeconfig("admin", join(directory, "admin.kubeconfig"));
  return sample;
}

function portTaken(error: unknown, port: number): Error | null {
  if (!(error instanceof Error) || !("code" in error) || error.code !== "EADDRINUSE") return null;
  return new Error(
    `Port ${port} of 127.0.0.1 is taken by another program. Type: npm run demo -- --port ${port + 1}   (0 takes any free one)`,
    { cause: error },
  );
}

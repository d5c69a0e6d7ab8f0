// Starts the bot as one process: opens the adapters from config and secrets, builds dispatch, and listens.

import { randomBytes } from "node:crypto";
import { isConfigErrors } from "../config/load.ts";
import { type ChangeBlockers, firstRefusal } from "../core/components.ts";
import type { Config } from "../core/config/config.ts";
import { type HttpHandler, makeRouter } from "../core/http/route.ts";
import type { People } from "../core/ports/people.ts";
import type { Store } from "../core/ports/store.ts";
import type { Refusal } from "../core/refusal.ts";
import { localClock } from "../core/time/system-clock.ts";
import { guardedStore } from "../dispatch/privacy/guarded-store.ts";
import { resetAfterRestore } from "../dispatch/restore/reset.ts";
import { connectSlack } from "../integrations/slack/connect.ts";
import { slackPath } from "../integrations/slack/http-receiver.ts";
import { openAuditLog, recordStart, recordStop, startCheckpoints } from "./audit-log.ts";
import { type AppContext, makeWriteNotifier } from "./base.ts";
import type { Bot, BotOptions } from "./bot.ts";
import { jumpRefusal, watchClock } from "./clock-watch.ts";
import { makeClosing } from "./closing.ts";
import { AcceptedClusters } from "./cluster-identities.ts";
import { clockRefusal, connectConfiguredDatabase, queueDatabase } from "./database.ts";
import type { Dispatch } from "./dispatch.ts";
import { features } from "./features.ts";
import { openIdentity } from "./identity.ts";
import { queueSource } from "./jobs.ts";
import { listenForCommandLine, serveRoutes } from "./listen.ts";
import { openLiveSystems } from "./live.ts";
import { loadContext } from "./load-context.ts";
import { openDispatch } from "./open-dispatch.ts";
import { checkNewChannels, checkOpenable } from "./openable.ts";
import type { RunOptions, StartupComponents } from "./opened.ts";
import { openOperations } from "./operations.ts";
import { assertOwnSecretsNotShared } from "./own-secrets.ts";
import { type AcceptedPolicy, type AcceptedPolicySettings, openPolicy } from "./policy.ts";
import { openPruning, schedulePruning } from "./pruning.ts";
import { noReplicaSync, startReplicaSync } from "./replica-sync.ts";
import { openResourceServer } from "./resource-server.ts";
import { type BotRun, runWithRestarts } from "./restart-loop.ts";
import { admissionRoutes } from "./server/admission-webhook.ts";
import { keepGroupsFresh, openWorkspace, type Workspace } from "./slack.ts";
import { takeSocketSlot } from "./socket-slot.ts";
import { steadyClock } from "./steady-clock.ts";
import { configAtStart, recoveryHint } from "./stored-policy.ts";
import { readVersion } from "./version.ts";
import { putWelcome } from "./welcome.ts";
import { makePendingRestart } from "./when-idle.ts";
import { startWorkers } from "./workers.ts";

export type { Secrets } from "./base.ts";

/**
 * Throws if the store is in use or unwritable, Slack rejects the token, a configured channel is missing, or the
 * accepted configuration can't be opened. Once started, the bot restarts itself when newly accepted settings need that.
 */
export async function startBot(options: BotOptions): Promise<Bot> {
  const { reread = () => options.config } = options;
  let config = options.config;
  const open = async (): Promise<BotRun> => {
    const opened = await openRun({ ...options, config, reread });
    // A restart reads the file again for the parts that need no approval. A file with errors is ignored.
    const restartNeeded = opened.restartNeeded.then(() => {
      const fileConfig = reread();
      config = isConfigErrors(fileConfig) ? config : fileConfig;
    });
    return { ...opened, restartNeeded };
  };
  return runWithRestarts(open, options.log);
}

async function openRun(options: RunOptions): Promise<BotRun> {
  const { config, secrets, log, openProviders } = options;
  const { wrapDirectory = (directory: People) => directory, over = (accepted: Config) => accepted } = options;
  const closing = makeClosing(log);
  let acceptedPolicy: AcceptedPolicy | null = null;
  const database = await connectConfiguredDatabase(config, secrets, log);
  if (database !== null) closing.add(() => database.close());
  const steady = steadyClock(localClock);
  const clock = options.clock ?? database?.clock ?? steady;
  const wrongClock = (): Refusal | null => {
    if (database !== null) return clockRefusal(database.clock.skewMs());
    return options.clock === undefined ? jumpRefusal(steady.skewMs()) : null;
  };
  const base: AppContext = {
    config,
    secrets,
    log,
    clock,
    wrongClock,
    database,
    closing,
    wrapDirectory,
    inForce: () => {
      if (acceptedPolicy === null) throw new Error("nothing is decided before it is known what was accepted");
      return over(acceptedPolicy.config());
    },
    version: readVersion(),
    runner: `${process.pid}-${randomBytes(6).toString("hex")}`,
    notifier: makeWriteNotifier(),
    ...(openProviders === undefined ? {} : { openProviders }),
  };
  let startConfig = config;
  try {
    const finishOperations = openOperations(base);
    const opened = await openAuditLog(base);
    // Use the accepted channels and collector from the start, so that an unapproved file can't redirect anything.
    startConfig = await configAtStart(opened.store, config, loadContext);
    const starting = { ...base, config: startConfig };
    assertOwnSecretsNotShared(startConfig, secrets);
    const operations = await finishOperations(startConfig);
    const record = { ...opened, store: guardedStore(operations.measuredStore(opened.store)) };
    const workspace = await openWorkspace(starting, operations.startWaits, record.store);
    const { audit } = workspace.channels;
    const checkpointer = await startCheckpoints(base, record, audit);
    const commandLine = await listenForCommandLine(starting, record, { checkpointer, health: operations.health });
    const onQueued = (): void => base.notifier.ring({ audit: 0 });
    const clockWatch = watchClock({ ...base, ...record, channelId: audit, onQueued });
    closing.add(() => clockWatch.stop());
    acceptedPolicy = await openPolicy({
      ...acceptedPolicySettings(base, options, { store: record.store, workspace }),
      started: startConfig,
      ...(options.postsWelcome && { onFirstStart: (tx) => putWelcome(tx, config, workspace.channels.approvals) }),
    });
    const context = { ...base, config: base.inForce() };
    keepGroupsFresh(base, workspace);
    await recordStart(context, record.store, audit);
    const parts = { options, record, workspace, operations, checkpointer, clockWatch, commandLine };
    return await openBot(context, { ...parts, policy: acceptedPolicy });
  } catch (error) {
    await closing.close();
    throw withRecoveryHint(error, recoveryHint(config, startConfig));
  }
}

/** Tells the admin how to recover if the accepted settings no longer open, for example after a cluster moved. */
function withRecoveryHint(error: unknown, hint: string | null): unknown {
  if (hint === null || !(error instanceof Error)) return error;
  return new Error(`${error.message}\n${hint}`, { cause: error });
}

function acceptedPolicySettings(
  { clock, notifier, config, secrets, log }: AppContext,
  { reread, accessTargets, openProviders }: RunOptions,
  { store, workspace }: { readonly store: Store; readonly workspace: Workspace },
): AcceptedPolicySettings {
  return {
    store,
    config,
    reread,
    auditChannel: workspace.channels.audit,
    log,
    now: () => clock.now(),
    context: loadContext,
    onQueued: () => notifier.ring({ audit: 0 }),
    checkOpenable: async (offered, inForce) => {
      const fakes = { targets: accessTargets, providers: openProviders !== undefined };
      const why = await checkOpenable(offered, { secrets, clock, log, fakes });
      return why ?? checkNewChannels(offered, inForce, workspace.people);
    },
  };
}

async function openBot(base: AppContext, opening: StartupComponents): Promise<BotRun> {
  const queue = await queueSource(base, queueDatabase(base));
  const { record, workspace, policy, checkpointer, operations } = opening;
  let actions: Dispatch | null = null;
  const identity = await openIdentity(base, record.store, workspace, () => {
    if (actions === null) throw new Error("no sign-in ends in anything before votes are taken");
    return actions;
  });
  const liveSystems = openLiveSystems({
    inForce: base.inForce,
    secrets: base.secrets,
    clock: base.clock,
    log: base.log,
    accountOf: identity.accountOf,
    accessTargets: opening.options.accessTargets,
    openBroker: opening.options.openBroker,
  });
  base.closing.add(() => liveSystems.close());
  const pendingRestart = makePendingRestart(base, record.store);
  const configureFeatures = async (): Promise<void> => {
    for (const feature of features)
      await feature.onConfig?.({ ...base, store: record.store, systems: liveSystems.systems });
  };
  const acceptedClusters = new AcceptedClusters({
    ...base,
    store: record.store,
    auditChannel: workspace.channels.audit,
  });
  const accepted = async (): Promise<void> => {
    await Promise.all([policy.refresh(), acceptedClusters.refresh()]);
    liveSystems.follow();
    await configureFeatures();
    if (policy.restartRefusal() !== null) pendingRestart.whenIdle();
  };
  const settings = async (): Promise<void> => {
    const wasWaiting = record.restores.waiting() !== null;
    await Promise.all([record.restores.refresh(), accepted()]);
    // The replica that accepted the restore has accepted the log too.
    if (wasWaiting && record.restores.waiting() === null) void checkpointer.check();
  };
  const again = { links: identity.readLinks, settings };
  const others =
    base.database === null ? noReplicaSync : await startReplicaSync({ ...base, store: record.store, again });
  base.closing.add(() => others.stop());
  const refusing: ChangeBlockers = {
    restore: () => record.restores.refusal(),
    record: () => checkpointer.logRefusal(),
    checkpoints: () => checkpointer.savingRefusal(),
    clock: opening.clockWatch.refusal,
    store: others.refusal,
    restart: policy.restartRefusal,
  };
  const checkChangesAllowed = (): Refusal | null => firstRefusal(refusing);
  const opened = {
    ...opening,
    identity,
    others,
    following: liveSystems,
    accepted,
    acceptedClusters,
    checkChangesAllowed,
  };
  const { dispatch, clusters } = await openDispatch(base, opened);
  actions = dispatch;
  await record.restores.resetWith(() => resetAfterRestore(dispatch.handling.deps).then(identity.readLinks));
  opening.commandLine.setAcceptance(async () => {
    await policy.takeAcceptance();
    await acceptedClusters.start(new Map());
    await accepted();
    await operations.checkAgain();
  });
  await dispatch.start();
  base.closing.add(() => dispatch.stop());
  const pruning = openPruning(base, {
    record,
    checkpointer,
    auditChannel: workspace.channels.audit,
    checkChangesAllowed,
  });
  opening.commandLine.setPruning(pruning);
  await schedulePruning(base, record.store);
  await configureFeatures();
  const { pace, joins } = opening.options;
  const jobs = startWorkers(base, { record, workspace, identity, dispatch, operations, queue, pruning, pace, joins });
  const { handling } = dispatch;
  const context = { ...base, handling, resourceServer: openResourceServer(base), accountOf: identity.accountOf };
  const featureApis = features.flatMap((feature) => feature.serve?.(context) ?? []);
  const endpoints = featureApis.flatMap(({ endpoint }) => endpoint ?? []);
  const routes = [...identity.routes, ...admissionRoutes(handling.deps), ...featureApis.flatMap((api) => api.routes)];
  const router = makeRouter(routes, base.log);
  const answer: HttpHandler = (request, response) =>
    endpoints.some((endpoint) => endpoint.answer(request, response)) || router(request, response);
  const surface = operations.measuredSurface(dispatch.surface);
  const needsSlot = base.database !== null && workspace.reached.mode === "socket";
  const slot = needsSlot ? await takeSocketSlot({ ...base, store: record.store }) : null;
  base.closing.add(async () => slot?.stop());
  const connection = await connectSlack(workspace.reached, surface, answer, operations.acknowledged);
  base.closing.add(() => connection.stop());
  const port = connection.mode === "socket" ? await serveRoutes(base, answer) : connection.port;
  // Stops before the listener closes, so that agents who are waiting for a plan get an answer.
  for (const { stop } of endpoints) base.closing.add(stop);
  const operationsPort = await operations.serving({
    store: record.store,
    workspace,
    clusters,
    jobs,
    checkpointer,
    connection,
    systems: liveSystems.systems,
    refusing,
  });
  base.log.info("countersign is listening", { mode: connection.mode, port, operationsPort });
  let stopping: Promise<void> | null = null;
  const stop = (): Promise<void> => {
    operations.stopping();
    stopping ??= recordStop(base, record.store, workspace.channels.audit).then(() => base.closing.close());
    return stopping;
  };
  const leave = async (): Promise<void> => {
    operations.stopping();
    if (port !== null && base.database !== null) await base.clock.wait(base.config.http.drainForMs);
    await stop();
  };
  const { handOverKubeconfig } = dispatch;
  const slackPaths = connection.mode === "socket" ? [] : [slackPath];
  return {
    paths: [...new Set([...[...routes, ...endpoints].map(({ path }) => path), ...slackPaths, ...operations.paths])],

    port,
    operationsPort,
    ended: slot === null ? connection.ended : Promise.race([connection.ended, slot.lost]),
    restartNeeded: pendingRestart.restartNeeded,
    handOverKubeconfig,
    queue: () => jobs.queue(),
    reload: () => policy.checkFile(),
    stop,
    leave,
  };
}

// The last step of a start: serves the HTTP routes, starts the workers, connects to Slack, and reports the bot as ready.
import type { RequestListener } from "node:http";
import { plainResponse, type Route, type UpgradeHandler } from "../core/http/route.ts";
import type { Jobs } from "../core/ports/jobs.ts";
import type { Surface } from "../core/ports/surface.ts";
import type { OpenClusters } from "../integrations/kubernetes/clusters.ts";
import type { Connection } from "../integrations/slack/connect.ts";
import { connectSlack } from "../integrations/slack/connect.ts";
import { slackPath } from "../integrations/slack/http-receiver.ts";
import { recordStop } from "./audit-log.ts";
import type { AppContext } from "./base.ts";
import type { Dispatch } from "./dispatch.ts";
import { features } from "./features.ts";
import type { OpenedIdentity } from "./identity.ts";
import { openRoutesBesideSlack, serveRoutes } from "./listen.ts";
import type { LiveSettings } from "./live-settings.ts";
import type { StartupComponents } from "./opened.ts";
import { lazyPipelineTokens } from "./pipeline-tokens.ts";
import { isReadOnly } from "./read-only-run.ts";
import { openResourceServer } from "./resource-server.ts";
import type { BotRun } from "./restart-loop.ts";
import { admissionRoutes } from "./server/admission-webhook.ts";
import { takeSocketSlot } from "./socket-slot.ts";

interface Services extends StartupComponents {
  readonly identity: OpenedIdentity;
  readonly settings: LiveSettings;
  readonly dispatch: Dispatch;
  readonly clusters: OpenClusters;
  /** Starts the jobs and the outbox. */
  startWork(): Jobs;
}

interface HttpRoutes {
  readonly openRouter: () => Promise<RequestListener>;
  readonly upgrades: readonly UpgradeHandler[];
  readonly paths: readonly string[];
  readonly endpointStops: readonly (() => Promise<void>)[];
}

interface Handlers extends HttpRoutes {
  readonly surface: Surface;
}

interface Listeners extends Pick<BotRun, "port" | "paths" | "ended"> {
  readonly connection: Connection;
  readonly jobs: Jobs;
}

export async function serveBot(base: AppContext, services: Services): Promise<BotRun> {
  const { record, workspace, clusters, checkpointer, operations, settings } = services;
  const { connection, jobs, port, paths, ended } = await listen(base, services);
  const operationsPort = await operations.serving({
    store: record.store,
    workspace,
    clusters,
    jobs,
    checkpointer,
    connection,
    systems: settings.liveSystems.systems,
    blockers: settings.blockers,
  });
  base.log.info("countersign is listening", { mode: connection.mode, port, operationsPort });
  return {
    paths: [...new Set([...paths, ...operations.paths])],
    port,
    operationsPort,
    ended: Promise.race([ended, workspace.refused]),
    restartNeeded: Promise.race([settings.restartNeeded, workspace.outdated]),
    handOverKubeconfig: services.dispatch.handOverKubeconfig,
    queue: () => jobs.queue(),
    reload: () => services.policy.checkFile(),
    ...makeShutdown(base, services, port),
  };
}

/** The port opens before the jobs start, since a cluster asks the bot's webhook about their writes. */
async function listen(base: AppContext, services: Services): Promise<Listeners> {
  const surface = services.operations.measuredSurface(services.dispatch.surface);
  const routes = { ...collectRoutes(base, services, await openWebPage(base, services, surface)), surface };
  const isHttp = services.workspace.reached.mode === "http";
  const listeners = await (isHttp ? listenInHttpMode : listenInSocketMode)(base, services, routes);

  // Endpoints stop before the listener closes, so that agents who are waiting for a plan get an answer.
  for (const stop of routes.endpointStops) base.closing.add(stop);
  return listeners;
}

async function listenInHttpMode(base: AppContext, services: Services, routes: Handlers): Promise<Listeners> {
  const connection = await connect(base, services, routes, await openRoutesBesideSlack(base, routes.openRouter));
  const jobs = services.startWork();
  return { connection, jobs, port: connection.port, paths: [...routes.paths, slackPath], ended: connection.ended };
}

async function listenInSocketMode(base: AppContext, services: Services, routes: Handlers): Promise<Listeners> {
  const port = await serveRoutes(base, routes.openRouter, routes.upgrades);
  const jobs = services.startWork();

  // A slot is leased by a write.
  const takesNoSlot = base.database === null || isReadOnly(base);
  const slot = takesNoSlot ? null : await takeSocketSlot({ ...base, store: services.record.store });
  base.closing.add(async () => slot?.stop());
  const connection = await connect(base, services, routes);
  const ended = slot === null ? connection.ended : Promise.race([connection.ended, slot.lost]);
  return { connection, jobs, port, paths: routes.paths, ended };
}

async function connect(
  base: AppContext,
  services: Services,
  { surface, upgrades }: Handlers,
  answer?: RequestListener,
): Promise<Connection> {
  const { workspace, operations } = services;
  const connection = await connectSlack(workspace.reached, surface, answer, operations.acknowledged, upgrades);
  base.closing.add(() => connection.stop());
  return connection;
}

async function openWebPage({ config }: AppContext, services: Services, surface: Surface): Promise<readonly Route[]> {
  if (config.web === null) return [];
  const { webRoutes } = await import("./web/open-web.ts");
  const { dispatch, identity, workspace } = services;
  const { drawPicture } = workspace;
  return webRoutes({ config: config.web, dispatch, surface, signIn: identity.companySignIn, drawPicture });
}

/** A load balancer asks here, unless it is told otherwise. GKE's takes nothing but 200. */
const rootRoute: Route = { method: "GET", path: "/", answer: () => plainResponse(200, "Countersign is running.\n") };

/** Combines the routes of sign-in, the web page, the admission webhook and the features. */
function collectRoutes(base: AppContext, { identity, dispatch }: Services, webPage: readonly Route[]): HttpRoutes {
  const { handling } = dispatch;
  const context = {
    ...base,
    handling,
    resourceServer: openResourceServer(base),
    pipelineTokens: lazyPipelineTokens(base),
    accountOf: identity.accountOf,
  };
  const featureApis = features.flatMap((feature) => feature.serve?.(context) ?? []);
  const endpoints = featureApis.flatMap((api) => api.endpoints ?? []);
  const routes = [
    rootRoute,
    ...identity.routes,
    ...webPage,
    ...admissionRoutes(handling.deps),
    ...featureApis.flatMap((api) => api.routes),
  ];
  const openRouter = async (): Promise<RequestListener> =>
    (await import("../core/http/router.ts")).makeRouter(routes, base.log, endpoints);
  const paths = [...routes, ...endpoints].map(({ path }) => path).filter((path) => !path.endsWith("*"));
  const upgrades = endpoints.flatMap(({ upgrades }) => upgrades ?? []);
  return { openRouter, upgrades, paths, endpointStops: endpoints.map(({ stop }) => stop) };
}

function makeShutdown(base: AppContext, services: Services, port: number | null): Pick<BotRun, "stop" | "leave"> {
  const { record, workspace, operations } = services;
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
  return { stop, leave };
}

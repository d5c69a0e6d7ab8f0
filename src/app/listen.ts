// Starts the listeners besides Slack: the command line's Unix socket, and the web server for sign-in and webhooks.

import type { RequestListener } from "node:http";
import type { Checkpointer } from "../audit/checkpointer.ts";
import { exportLines } from "../audit/export.ts";
import { formatVkey } from "../audit/note.ts";
import type { Config } from "../core/config/config.ts";
import type { UpgradeHandler } from "../core/http/route.ts";
import { hasGithubWebhook } from "../core/policy/policy-sections.ts";
import type { Health } from "../core/ports/health.ts";
import { approvalService } from "../core/records/statement.ts";
import type { OpenedAuditLog } from "./audit-log.ts";
import type { AppContext } from "./base.ts";
import { listStopReasons } from "./operations/ready.ts";
import type { Pruning } from "./pruning.ts";
import { controlPath, listenForControl, type Prunable, type RehearsalControl } from "./server/control.ts";
import { serveWeb } from "./server/serve.ts";

export async function listenForCommandLine(
  base: AppContext,
  { store, signer }: OpenedAuditLog,
  { checkpointer, health }: { readonly checkpointer: Checkpointer; readonly health: Health },
): Promise<CommandLine> {
  const { config, log, version, clock, closing } = base;
  const startedAt = clock.now();
  let prunable = async (): Promise<Prunable> => ({
    kind: "kept",
    why: "The bot is still starting: try again in a moment.",
  });
  let takeSettings = async (): Promise<void> => undefined;
  let rehearsals: RehearsalControl | null = null;
  const control = await listenForControl({
    path: controlPath(config.dataDirectory),
    log,
    source: {
      status: async () => ({
        version,
        startedAt,
        records: ((await store.audit.head())?.seq ?? -1) + 1,
        backlog: await store.outbox.backlog(),
        sealed: checkpointer.logRefusal()?.message ?? null,
        mismatch: checkpointer.mismatch(),
        changesStopped: listStopReasons(health.parts()),
      }),
      auditLines: (from) => exportLines(store, from),
      proving: async () => {
        const signed = (await checkpointer.proving())?.signed ?? null;
        return signed === null ? null : { ...signed, key: formatVkey(signer) };
      },
      prunable: () => prunable(),
      takeAcceptances: async () => {
        // A running round may already have checked for the file.
        await checkpointer.check();
        await checkpointer.check();
        await takeSettings();
      },
      rehearsals: () => rehearsals,
    },
  });
  closing.add(() => control.close());
  return {
    setAcceptance: (take) => {
      takeSettings = take;
    },
    setPruning: (pruning) => {
      prunable = () => pruning.previewPruning();
    },
    setRehearsals: (served) => {
      rehearsals = served;
    },
  };
}

export interface CommandLine {
  /** Connects what applies an accepted policy or cluster without a restart. */
  setAcceptance(take: () => Promise<void>): void;
  /** Connects the pruner, so that the command line can ask what would be pruned. */
  setPruning(pruning: Pick<Pruning, "previewPruning">): void;
  /** Connects what `doctor --try-outage` calls. */
  setRehearsals(rehearsals: RehearsalControl): void;
}

function needsRoutes(config: Config): boolean {
  return (
    config.identity !== null ||
    config.web !== null ||
    config.pipelines !== null ||
    config.http.admissionWebhook ||
    config.incidents.alerts !== undefined ||
    config.file[approvalService] !== undefined ||
    hasGithubWebhook(config.file)
  );
}

/**
 * HTTP mode only: returns what answers beside Slack's path. The router loads Node's own copy of undici, so a bot that
 * has no page and no webhook loads it only when somebody asks.
 */
export async function openRoutesBesideSlack(
  { inForce, log }: AppContext,
  openRouter: () => Promise<RequestListener>,
): Promise<RequestListener> {
  if (needsRoutes(inForce())) return openRouter();

  let opening: Promise<RequestListener> | undefined;
  return (request, response) => {
    opening ??= openRouter();
    opening
      .then((answer) => answer(request, response))
      .catch((error: unknown) => {
        log.error("could not handle an HTTP request", { error: error instanceof Error ? error : null });
        response.destroy();
      });
  };
}

/**
 * Socket Mode only: serves the sign-in pages and webhooks. Returns the port, or null if none is configured. Throws if
 * the port is in use.
 */
export async function serveRoutes(
  { inForce, closing }: AppContext,
  openRouter: () => Promise<RequestListener>,
  upgrades: readonly UpgradeHandler[],
): Promise<number | null> {
  const config = inForce();
  if (!needsRoutes(config)) return null;
  const { host, port } = config.http;
  const answer = await openRouter();
  try {
    const server = await serveWeb({ host, port, answer, upgrades });
    closing.add(() => server.close());
    return server.port;
  } catch (error) {
    const problem = "can't listen on the address of “http”, which sign-in pages and the webhook need";
    throw new Error(`${problem}: ${host}:${port}`, { cause: error });
  }
}

// The product's dispatch, jobs and store in the simulated world. It can be stopped, killed and started again.

import { setMaxListeners } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { benchDeps, silent } from "../../../bench/support/dispatch.ts";
import { type Dispatch, makeDispatch } from "../../../src/app/dispatch.ts";
import type { IncidentChannels } from "../../../src/core/ports/incident-channels.ts";
import type { Jobs } from "../../../src/core/ports/jobs.ts";
import type { Log } from "../../../src/core/ports/log.ts";
import type { Manifests } from "../../../src/core/ports/manifests.ts";
import type { Store } from "../../../src/core/ports/store.ts";
import type { Deps } from "../../../src/dispatch/deps.ts";
import { guardedStore } from "../../../src/dispatch/privacy/guarded-store.ts";
import { startEmbeddedJobs } from "../../../src/jobs/embedded.ts";
import type { World } from "../outside/world.ts";
import { Random } from "../random.ts";
import { Chat } from "./chat.ts";
import { openClustersOn } from "./clusters.ts";
import { approver, simulatedConfig, systemsOn } from "./deps.ts";
import { type BotProcess, type Meter, processClock } from "./process.ts";
import { openStoreInThread } from "./store.ts";
import { createTransport, type OnWrite } from "./transport.ts";

const slackMs = 200;

/** The product's parser runs in another thread, in real time. The simulation's manifests are JSON. */
const manifests: Manifests = {
  read: async (text) => [{ index: 1, line: 1, content: JSON.parse(text) }],
  linesOf: async () => [],
  outline: async () => null,
  findSyntaxError: async () => null,
};

export class Bot {
  readonly chat = new Chat();
  readonly meter: Meter = { calls: 0, queries: 0, statements: 0, outside: (work) => work() };
  readonly directory = mkdtempSync(join(existsSync("/dev/shm") ? "/dev/shm" : tmpdir(), "simulation-"));
  /** What it logged as a warning or an error. */
  readonly faults: string[] = [];
  readonly #world: World;
  readonly #onWrite: OnWrite;
  readonly #ids = new Random("ids");
  readonly #random = (length: number): Buffer => this.#ids.bytes(length);
  #life = new AbortController();
  #running: { readonly dispatch: Dispatch; readonly jobs: Jobs } | null = null;
  #keptChanges = "";

  constructor(world: World, onWrite: OnWrite) {
    this.#world = world;
    this.#onWrite = onWrite;
  }

  get isUp(): boolean {
    return this.#running !== null;
  }

  get dispatch(): Dispatch {
    if (this.#running === null) throw new Error("the bot is down");
    return this.#running.dispatch;
  }

  get store(): Store {
    return this.dispatch.handling.deps.store;
  }

  async start(): Promise<void> {
    this.#life = new AbortController();
    const dead = this.#life.signal;
    setMaxListeners(0, dead);
    const run = { clock: processClock(this.#world.clock, dead), meter: this.meter, dead };
    const deliverSoon = this.#sender(run);
    const store = await openStoreInThread(run, {
      directory: this.directory,
      random: this.#random,
      committed: ({ put, outbox }) => {
        this.#running?.jobs.nudge(put);
        if (outbox > 0) void deliverSoon();
      },
    });
    const deps = await this.#depsOf(run, guardedStore(store));
    const dispatch = makeDispatch(deps, { credentialsIn: async () => [] });
    await dispatch.start();
    const handlers = { ...dispatch.jobs, prune: async () => undefined, backup: async () => undefined };
    const { limits } = deps.config.jobs;
    const jobs = startEmbeddedJobs({ ...deps, handlers, waits: dispatch.waits, limits, isAlone: true });
    this.#running = { dispatch, jobs };
    void deliverSoon();
  }

  async stop(): Promise<void> {
    await this.#running?.jobs.stop();
    await this.#running?.dispatch.stop();
    this.kill();
  }

  kill(): void {
    this.#running = null;
    this.#life.abort();
  }

  close(): void {
    this.kill();
    rmSync(this.directory, { recursive: true });
  }

  #sender({ clock }: BotProcess): () => Promise<void> {
    let isDue = false;
    return async () => {
      if (isDue) return;
      isDue = true;
      await clock.wait(slackMs);
      isDue = false;
      if (this.isUp) await this.chat.deliver(this.dispatch);
    };
  }

  async #depsOf(run: BotProcess, store: Store): Promise<Deps> {
    const note: Log["error"] = (message, fields) =>
      void (run.dead.aborted || this.faults.push(`${message}: ${Object.values(fields ?? {}).join(" ")}`));
    const log = { ...silent, warn: note, error: note };
    const basics = { config: simulatedConfig(), clock: run.clock, random: this.#random, log };
    const kept = {
      read: async () => this.#keptChanges,
      write: async (_: string, text: string) => {
        this.#keptChanges = text;
      },
    };
    const http = createTransport(run, this.#world.cluster, this.#onWrite);
    const clusters = await openClustersOn({ ...basics, http, kept, signal: run.dead });
    const channels: Partial<IncidentChannels> = { members: async () => [approver] };
    return {
      ...benchDeps({ ...basics, store, manifests, clusters }),
      ...basics,
      systems: systemsOn(run, this.#world.metrics),
      incidentChannels: channels as IncidentChannels,
      runner: this.#random(6).toString("hex"),
    };
  }
}

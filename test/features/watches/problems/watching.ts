// Runs the bot's loop of watches with the topic `problems` on a played cluster, with a clock that jumps to what is due.
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { stringify } from "yaml";
import { openBenchDispatch, silent, storeOptions } from "../../../../bench/support/dispatch.ts";
import { makeDispatch } from "../../../../src/app/dispatch.ts";
import { checkPolicy } from "../../../../src/approvals/lint/check.ts";
import { verbs } from "../../../../src/commands/index.ts";
import { isConfigErrors, loadConfig } from "../../../../src/config/load.ts";
import { renderConfigErrors } from "../../../../src/config/problem.ts";
import type { Message } from "../../../../src/core/messages/message.ts";
import type { Clock } from "../../../../src/core/ports/clock.ts";
import type { Deps } from "../../../../src/dispatch/deps.ts";
import { runLoop } from "../../../../src/features/watches/loop/loop.ts";
import type { OpenTopic } from "../../../../src/features/watches/topic.ts";
import { problems } from "../../../../src/features/watches/topics/problems/index.ts";
import { openClusters } from "../../../../src/integrations/kubernetes/clusters.ts";
import { openStore } from "../../../../src/store/open.ts";
import { HandClock } from "../../../support/hand-clock.ts";
import { accountUser, startPlayedCluster } from "./played-cluster.ts";

export interface WatchingOptions {
  /** By channel, as the configuration writes a watch. Default: `#ops` watches everything. */
  readonly watches?: Readonly<Record<string, readonly object[]>>;
  readonly rules?: readonly object[];
}

export interface Posted {
  readonly channel: string;
  readonly at: number;
  /** As first posted, then after each edit. */
  readonly versions: Message[];
}

/** The deadlines of a call and of a ping. While one is pending, the clock must stand still. */
const [callMs, pingMs] = [10_001, 2_000];
const followed = { pods: "/pods", nodes: "/nodes", "deployments.apps": "apps/deployments" } as const;

export async function startWatching({ watches = { "#ops": [{}] }, rules = [] }: WatchingOptions = {}) {
  const directory = mkdtempSync(join(tmpdir(), "countersign-"));
  const [clock, ended] = [new HandClock(), new AbortController()];
  const cluster = await startPlayedCluster(clock, join(directory, "kubeconfig"));
  const config = configOf(directory, { watches, rules });
  let pending = 0;
  const counted = <T>(work: Promise<T>): Promise<T> => {
    pending += 1;
    return work.finally(() => (pending -= 1));
  };
  const calling: Clock = {
    now: () => clock.now(),
    wait: (ms, signal) => ([callMs, pingMs].includes(ms) ? counted(clock.wait(ms, signal)) : clock.wait(ms, signal)),
  };
  // With a fixed jitter, no back-off is as long as one of those deadlines.
  const common = {
    random: (count: number) => new Uint8Array(count).fill(100),
    log: silent,
    version: "test",
    secretTagKey: randomBytes(32),
  };
  const timing = { callMs, silentMs: 1e10 };
  const clusters = await openClusters({ ...common, clusters: config.clusters, clock: calling, timing });
  clusters.start();
  await clusters.whenWarm();
  const store = countingCalls(await openStore({ ...storeOptions(), directory, clock }), counted);
  const bench = await openBenchDispatch(directory, { clusters, store });
  const faults: string[] = [];
  const note = (says: string, fields?: object): void => void faults.push(`${says} ${Object.values(fields ?? {})}`);
  const log = { ...silent, warn: note, error: note };
  const deps: Deps = { ...bench.deps, clock, log, config, inForce: () => config, policy: () => config.policy };
  const { handling } = makeDispatch(deps, { credentialsIn: async () => [] });

  const diagnosed: string[] = [];
  const dueAts = new Map<string, number>();
  let [checks, isBusy] = [0, true];
  const observed: OpenTopic = (given) => {
    const topic = problems(given);
    return {
      ...topic,
      async check(context) {
        const read: typeof context.read = (command) => context.read(command).finally(() => diagnosed.push(command));
        const result = await counted(topic.check({ ...context, read }));
        dueAts.set(context.channelId, result.againAt ?? Number.POSITIVE_INFINITY);
        [checks, isBusy] = [checks + 1, true];
        return result;
      },
    };
  };
  const startLoop = () => {
    const stop = new AbortController();
    return { stop, ended: runLoop({ handling, signal: stop.signal, transact: store.transact }, [observed]) };
  };
  let loop = startLoop();

  const undelivered = new Set<string>();
  cluster.storage.onChange(({ resource, revision }) => {
    isBusy = true;
    if (Object.values<string>(followed).includes(resource)) undelivered.add(String(revision));
  });
  for (const resource of Object.keys(followed))
    void clusters
      .get("production")
      ?.subscribe(
        resource,
        (event) => void ("object" in event && undelivered.delete(String(event.object.metadata?.resourceVersion))),
        { signal: ended.signal },
      );

  const posted = new Map<string, Posted>();
  let sentAfter = 0;
  const settle = async (): Promise<void> => {
    const isWatched = (): boolean => cluster.watchers.count > 0;
    for (let [quiet, turn] = [0, 0]; quiet < 4; await (quiet === 0 && ++turn % 20 === 0 ? sleep(1) : nextTurn()))
      quiet = pending > 0 || (undelivered.size > 0 && isWatched()) ? 0 : quiet + 1;
    if (sentAfter === checks) return;
    sentAfter = checks;
    for (const { id, key, to, message, living } of await store.outbox.due(clock.now(), 1_000)) {
      const post = posted.get(key) ?? { channel: to.channelId, at: clock.now(), versions: [] };
      if (key.startsWith("watch") && to.channelId in watches) posted.set(key, post);
      post.versions.push(message);
      const sent = { key, channelId: to.channelId, ts: String(id), sentAt: clock.now() };
      await store.outbox.markSent([id], sent, { living, isNew: false });
    }
  };
  const pass = async (seconds: number): Promise<void> => {
    const until = clock.now() + seconds * 1_000;
    for (await settle(); clock.now() < until; await settle()) {
      // The loop checks a task at most once a second.
      const next = isBusy ? 0 : Math.min(...dueAts.values());
      isBusy = false;
      clock.advance(Math.min(until - clock.now(), Math.max(1_000, next - clock.now())));
    }
  };
  await pass(5);
  return {
    cluster,
    diagnosed,
    pass,
    now: () => clock.now(),
    checks: () => checks,
    posted: (): readonly Posted[] => [...posted.values()],
    /** The loop and the topic forget everything that is not in the store. */
    async restart(): Promise<void> {
      loop.stop.abort();
      await loop.ended;
      loop = startLoop();
      isBusy = true;
    },
    async stop(): Promise<void> {
      for (const one of [loop.stop, ended]) one.abort();
      await loop.ended;
      await clusters.close();
      await Promise.all([bench.close(), cluster.stop()]);
      rmSync(directory, { recursive: true, force: true });
      if (faults.length > 0) throw new Error(faults.join("\n"));
    },
  };
}

export type Watching = Awaited<ReturnType<typeof startWatching>>;

function configOf(directory: string, { watches, rules }: Required<WatchingOptions>) {
  const channels = Object.entries(watches).map(([channel, all]) => ({
    channel,
    watch: all.map((one) => ({ ...one, topics: ["problems"] })),
  }));
  const text = stringify({
    dataDirectory: directory,
    clusters: [{ name: "production", environment: "production", kubeconfig: join(directory, "kubeconfig") }],
    channels: { approvals: "#approvals", audit: "#audit" },
    accounts: [{ name: "watches", title: "Watches", user: accountUser }],
    watches: { account: "watches", channels },
    policy: {
      rules: [{ name: "reads", when: { actions: "read", subjects: "account:watches" }, allow: true }, ...rules],
    },
    audit: { checkpoints: join(tmpdir(), "unused-checkpoints") },
  });
  const config = loadConfig(text, "test", { verbs: [...verbs.keys()], check: checkPolicy });
  if (isConfigErrors(config)) throw new Error(renderConfigErrors(config));
  return config;
}

/** The store answers from a thread of its own. */
function countingCalls<T extends object>(target: T, counted: <R>(work: Promise<R>) => Promise<R>): T {
  return new Proxy(target, {
    get(_, name) {
      const value: unknown = Reflect.get(target, name);
      if (typeof value === "object" && value !== null) return countingCalls(value, counted);
      if (typeof value !== "function") return value;
      return (...args: readonly unknown[]) => {
        const result: unknown = value.apply(target, args);
        return result instanceof Promise ? counted(result) : result;
      };
    },
  });
}

// Provides the active watches to the loop, and keeps them up to date in the background.
import type { Person } from "../../../core/person.ts";
import type { Notice, Watch } from "../../../core/records/watch.ts";
import { judgeNews } from "../notices/needs-new-message.ts";
import type { ActiveWatch, LoopDeps, Observation, TopicContext, TopicResult } from "../topic.ts";
import { Wakeup } from "../wake.ts";
import { findAccountPerson } from "./account.ts";
import { Rechecks } from "./rechecks.ts";
import { Reconciler } from "./reconcile.ts";
import { stopWatch } from "./stop.ts";
import { isUnchanged, signalWatchesChanged, watchesRevision } from "./stored.ts";
import { HealthWaits } from "./until-healthy.ts";

/** A watch that another replica began or ended takes effect within this time. */
const reloadMs = 4_000;
const healthPollMs = 2_000;
const retryMs = 5_000;

export class Subscriptions {
  readonly #loop: LoopDeps;
  readonly #wakeup = new Wakeup();
  readonly #rechecks: Rechecks;
  #stored: readonly Watch[] = [];
  #active: readonly ActiveWatch[] = [];
  #loaded = { revision: -1, policy: "", at: 0, text: "" };

  constructor(loop: LoopDeps) {
    this.#loop = loop;
    this.#rechecks = new Rechecks(loop);
    void this.#maintain();
  }

  /** Cheap. Returns the same array while nothing has changed. A watch that it leaves out has ended or is suspended. */
  async active(): Promise<readonly ActiveWatch[]> {
    const { deps } = this.#loop.handling;
    const now = { revision: watchesRevision(deps.store), policy: deps.policy().digest, at: deps.clock.now() };
    const before = this.#loaded;
    const isSame = now.revision === before.revision && now.policy === before.policy;
    if (isSame && (deps.store.exclusive || Math.abs(now.at - before.at) < reloadMs)) return this.#active;
    const stored = await deps.store.watches.all();
    const text = JSON.stringify(stored);
    this.#loaded = { ...now, text };
    if (isSame && text === before.text) return this.#active;
    this.#stored = stored;
    const active = stored.flatMap((watch) => this.#toActiveWatch(watch) ?? []);
    const creators = new Map(stored.map(({ id, createdBy }) => [id, createdBy?.userId]));
    const groups = Map.groupBy(active, ({ channelId, scope }) => `${channelId} ${scope.cluster}`);
    this.#active = [...groups.values()].flatMap((group) => {
      const userIds = group.map(({ id }) => creators.get(id));
      return group.map((watch) => ({ ...watch, account: buildReader(watch.account, userIds) }));
    });
    this.#wakeup.wake();
    return this.#active;
  }

  /**
   * Checks the watches' rights if the result has something to post. Returns false if a watch has changed, has stopped,
   * or can't be checked.
   */
  async mayPost({ watches, notices, now }: TopicContext, { observations }: TopicResult): Promise<boolean> {
    return !observations.some((observation) => isNews(observation, notices, now)) || this.holds(watches);
  }

  async holds(watches: readonly ActiveWatch[]): Promise<boolean> {
    const { store } = this.#loop.handling.deps;
    const answers = watches.map(async ({ id, account, topics, hidesRollouts }) => {
      const watch = await store.watches.get(id);
      const active = watch && this.#toActiveWatch(watch);
      if (!watch || active?.account.human !== account.human || active.topics.join() !== topics.join()) return false;
      return active.hidesRollouts === hidesRollouts && this.#rechecks.holds(watch);
    });
    return (await Promise.all(answers)).every(Boolean);
  }

  #toActiveWatch(watch: Watch): ActiveWatch | null {
    const { id, channelId, topics, scope, createdAt: since, suspended, hidesRollouts } = watch;
    const account = findAccountPerson(this.#loop.handling.deps, watch.account);
    if (account === null || suspended !== undefined) return null;
    const active = { id, channelId, account, topics, scope, since, ...(hidesRollouts && { hidesRollouts }) };
    return { ...active, ...(this.#rechecks.isPaused(watch) && { isPaused: true }) };
  }

  /** Nothing here waits for Slack or a cluster, so one that hangs delays no other watch. */
  async #maintain(): Promise<void> {
    const { handling, signal } = this.#loop;
    const { clock, log } = handling.deps;
    const reconciler = new Reconciler(this.#loop, () => this.#wakeup.wake());
    const waits = new HealthWaits(this.#loop);
    while (!signal.aborted) {
      let nextAt = clock.now() + retryMs;
      try {
        const personal = this.#stored.filter(({ isUntilHealthy }) => isUntilHealthy);
        const channelWatches = this.#stored.filter(
          ({ isUntilHealthy, channelId }) => !isUntilHealthy && channelId !== "",
        );
        waits.startDue(personal);
        nextAt = Math.min(
          reconciler.startDue(),
          this.#rechecks.startDue(channelWatches),
          personal.length === 0 ? Number.POSITIVE_INFINITY : clock.now() + healthPollMs,
          await this.#expire(channelWatches),
        );
      } catch (error) {
        if (!signal.aborted) log.warn("watches could not be kept up to date: retrying", { error: String(error) });
      }
      await this.#wakeup.wait(clock, Math.max(0, nextAt - clock.now()), signal);
    }
  }

  /** Stops the expired watches, and returns when the next one expires. */
  async #expire(watches: readonly Watch[]): Promise<number> {
    const { handling, transact } = this.#loop;
    const { deps } = handling;
    const now = deps.clock.now();
    const expiryTime = ({ expiresAt }: Watch): number => expiresAt ?? Number.POSITIVE_INFINITY;
    for (const watch of watches.filter((item) => expiryTime(item) <= now)) {
      await transact(async (tx) => {
        if (await isUnchanged(tx, watch))
          await stopWatch(deps, tx, watch, { cause: "expiry", message: "Its time is over." });
      });
      signalWatchesChanged(deps);
    }
    return Math.min(...watches.map(expiryTime).filter((at) => at > now));
  }
}

/** A channel's watches of one cluster read together. If a command began each, they read no more than their creators may. */
function buildReader(account: Person, creators: readonly (string | undefined)[]): Person {
  const userIds = creators.filter((userId) => userId !== undefined);
  if (account.runsAs === undefined || userIds.length < creators.length) return account;
  return { ...account, runsAs: { ...account.runsAs, readsFor: [...new Set(userIds)].sort() } };
}

function isNews({ key, state, title, message, impact }: Observation, notices: readonly Notice[], now: number): boolean {
  const existing = notices.find((notice) => notice.key === key);
  if (existing === undefined) return state === "open" || message !== undefined;
  if (state === "open" && impact !== undefined && judgeNews(existing, impact, now).isNews) return true;
  const isSameText = message === undefined || JSON.stringify(message) === JSON.stringify(existing.message);
  return existing.state !== state || existing.title !== title || !isSameText;
}

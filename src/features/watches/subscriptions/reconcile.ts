// Keeps the stored watches equal to what the configuration and annotations ask for.
// They are stored so that they have a start, audit events, and a line in `watches` on every replica.
import type { Watch } from "../../../core/records/watch.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import type { LoopDeps } from "../topic.ts";
import { findChannel } from "./account.ts";
import { Annotations } from "./annotations.ts";
import { type DeclaredWatch, declaredWatches } from "./declared.ts";
import { putWatch, removeWatch, signalWatchesChanged } from "./stored.ts";

const retryMs = 15_000;
/** Looking for a channel that does not exist lists all channels of the workspace. */
const lookupAgainMs = 10 * minuteMs;
/** The limit for one transaction, which blocks all others while it runs. */
const maxWrites = 50;

export class Reconciler {
  readonly #loop: LoopDeps;
  readonly #wake: () => void;
  #following: { readonly annotations: Annotations; readonly stop: AbortController } | null = null;
  #channelIds = new Map<string, string | null>();
  #policy = "";
  #nextCheckAt = 0;
  #isDue = true;
  #isRunning = false;

  constructor(loop: LoopDeps, wake: () => void) {
    this.#loop = loop;
    this.#wake = wake;
  }

  /** Returns when to call it again. */
  startDue(): number {
    const { clock, policy, log } = this.#loop.handling.deps;
    const { digest } = policy();
    if (this.#isRunning) return Number.POSITIVE_INFINITY;
    const needsLookup = digest !== this.#policy || clock.now() >= this.#nextCheckAt;
    if (!needsLookup && !this.#isDue) return this.#nextCheckAt;
    [this.#policy, this.#isDue, this.#isRunning] = [digest, false, true];
    this.#run(needsLookup)
      .catch((error) => {
        if (!this.#loop.signal.aborted)
          log.warn("declared watches were not stored: retrying", { error: String(error) });
        this.#nextCheckAt = clock.now() + retryMs;
      })
      .finally(() => {
        this.#isRunning = false;
        this.#wake();
      });
    return Number.POSITIVE_INFINITY;
  }

  async #run(needsLookup: boolean): Promise<void> {
    const { handling, transact, signal } = this.#loop;
    const { deps } = handling;
    const config = deps.inForce().watches;
    const annotations = this.#follow(config.channels.length > 0);
    if (needsLookup) await this.#findChannels(config.channels.map(({ channel }) => channel));
    const clusters = deps.clusters.all().map(({ name }) => name);
    const snapshot = annotations?.snapshot();
    const annotated = snapshot?.annotated ?? [];
    const { watches, undecided } = declaredWatches({ config, clusters, channelIds: this.#channelIds, annotated });
    const declaredIds = new Set(watches.map(({ id }) => id));
    // While a cluster is unreachable, a channel that was removed from the configuration still loses its watches.
    const mayStay = ({ id, source, scope, channelId, account }: Watch): boolean =>
      undecided.has(id) ||
      (source === "annotation" &&
        snapshot?.knows(scope) === false &&
        config.channels.some(
          (channel) =>
            [channelId, undefined].includes(this.#channelIds.get(channel.channel) ?? undefined) &&
            (channel.account ?? config.account) === account,
        ));
    const differences = (stored: readonly Watch[]) => {
      const byId = new Map(stored.map((watch) => [watch.id, watch]));
      const ended = stored.filter(
        (watch) => watch.source !== "command" && !declaredIds.has(watch.id) && !mayStay(watch),
      );
      const begun = watches.filter((watch) => !isStored(watch, byId.get(watch.id)));
      return { byId, ended, begun, count: ended.length + begun.length };
    };
    if (signal.aborted || differences(await deps.store.watches.all()).count === 0) return;
    await transact(async (tx) => {
      const { byId, ended, begun, count } = differences(await tx.watches.all());
      for (const watch of ended.slice(0, maxWrites))
        await removeWatch(deps, tx, watch, { actor: null, message: `No ${watch.source} asks for it any more.` });
      for (const watch of begun.slice(0, maxWrites)) {
        const before = byId.get(watch.id);
        const createdAt = before?.channelId === watch.channelId ? before.createdAt : deps.clock.now();
        await putWatch(deps, tx, { ...watch, createdAt, policy: deps.policy().digest }, null);
      }
      this.#isDue ||= count > maxWrites;
    });
    signalWatchesChanged(deps);
  }

  /** Annotations are followed only if the configuration lists a channel that they can name. */
  #follow(isNeeded: boolean): Annotations | null {
    if (!isNeeded) {
      this.#following?.stop.abort();
      this.#following = null;
    } else if (this.#following === null) {
      const stop = new AbortController();
      const signal = AbortSignal.any([this.#loop.signal, stop.signal]);
      const annotations = new Annotations(this.#loop.handling.deps, signal, () => {
        this.#isDue = true;
        this.#wake();
      });
      this.#following = { annotations, stop };
    }
    return this.#following?.annotations ?? null;
  }

  async #findChannels(names: readonly string[]): Promise<void> {
    const { deps } = this.#loop.handling;
    const ids = new Map<string, string | null>();
    for (const name of names) {
      const id = await findChannel(deps, name);
      if (isRefusal(id)) break;
      ids.set(name, id);
    }
    const isAnyMissing = [...ids.values()].includes(null);
    const delayMs = ids.size < names.length ? retryMs : isAnyMissing ? lookupAgainMs : Number.POSITIVE_INFINITY;
    this.#channelIds = ids;
    this.#nextCheckAt = deps.clock.now() + delayMs;
  }
}

/** For a watch with a channel, the rights checks set `suspended`. */
const isStored = (wanted: DeclaredWatch, stored: Watch | undefined): boolean =>
  stored?.channelId === wanted.channelId &&
  stored.account === wanted.account &&
  stored.topics.join() === wanted.topics.join() &&
  (wanted.channelId !== "" || stored.suspended === wanted.suspended);

// Decides when a watch's rights are checked again, and acts on the verdict.
// A check takes some twenty calls. So it runs before a watch posts and after a change of the policy, and only rarely otherwise.
import { bold } from "../../../core/messages/message.ts";
import { notice } from "../../../core/messages/notice.ts";
import type { Watch } from "../../../core/records/watch.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { formatScope } from "../model/format.ts";
import type { LoopDeps } from "../topic.ts";
import { stopWatch } from "./stop.ts";
import { isUnchanged, notify, signalWatchesChanged } from "./stored.ts";
import { judgeWatch, type Verdict } from "./verdict.ts";

/** A watch posts without another check for this long. */
const freshMs = 5_000;
const retryMs = 10_000;
/** The pause between the checks that a new policy or the end of an outage makes due. */
const urgentGapMs = 1_000;
/** The pause between two routine checks. Watches that have nothing to post are checked one at a time, in rotation. */
const routineGapMs = (count: number): number => (count <= 20 ? minuteMs / 2 : minuteMs);
/** This many checks a minute bypass the Slack cache. Further ones use cached answers, and one listing for all channels. */
const maxFreshChecks = 10;

interface CheckRecord {
  readonly at: number;
  /** The watch record that was checked, and the policy at that time. */
  readonly of: string;
  readonly verdict: Verdict;
}

const confirmsStoredWatch = (verdict: Verdict, { account, hidesRollouts }: Watch): boolean =>
  verdict.kind === "holds" && verdict.account === account && verdict.hidesRollouts === hidesRollouts;

export class Rechecks {
  readonly #loop: LoopDeps;
  readonly #checked = new Map<string, CheckRecord>();
  readonly #running = new Map<string, Promise<Verdict>>();
  #freshChecksAt: readonly number[] = [];
  readonly #turnAt: { active: number; suspended: number };

  constructor(loop: LoopDeps) {
    this.#loop = loop;
    const now = loop.handling.deps.clock.now();
    this.#turnAt = { active: now, suspended: now };
  }

  isPaused({ id }: Watch): boolean {
    return this.#checked.get(id)?.verdict.kind === "unknown";
  }

  async holds(watch: Watch): Promise<boolean> {
    const last = this.#checked.get(watch.id);
    const ageMs = this.#loop.handling.deps.clock.now() - (last?.at ?? 0);
    const isFresh = last?.of === this.#checkKey(watch) && ageMs >= 0 && ageMs < freshMs;
    const verdict = isFresh ? last.verdict : await this.#check(watch);
    return confirmsStoredWatch(verdict, watch);
  }

  /** Starts the checks that are due, and returns when to call it again. */
  startDue(watches: readonly Watch[]): number {
    const { clock, policy } = this.#loop.handling.deps;
    const now = clock.now();
    const ids = new Set(watches.map(({ id }) => id));
    for (const id of this.#checked.keys()) if (!ids.has(id)) this.#checked.delete(id);
    const lastAt = ({ id }: Watch): number => this.#checked.get(id)?.at ?? 0;
    const idle = watches.filter(({ id }) => !this.#running.has(id)).sort((a, b) => lastAt(a) - lastAt(b));
    const { digest } = policy();
    const urgentWatch = idle.find((watch) =>
      this.isPaused(watch)
        ? Math.abs(now - lastAt(watch)) >= retryMs
        : watch.policy !== digest && this.#checked.get(watch.id)?.of !== this.#checkKey(watch),
    );
    if (urgentWatch !== undefined) void this.#check(urgentWatch);
    if (urgentWatch !== undefined || this.#running.size > 0) return now + urgentGapMs;
    const everyMs = routineGapMs(watches.length);
    // Suspended watches have their own turns, so that they resume soon.
    for (const group of ["active", "suspended"] as const) {
      if (Math.abs(now - this.#turnAt[group]) < everyMs) continue;
      this.#turnAt[group] = now;
      const next = idle.find(({ suspended }) => (suspended === undefined) === (group === "active"));
      if (next !== undefined) void this.#check(next);
    }
    const nextTurn = Math.min(this.#turnAt.active, this.#turnAt.suspended) + everyMs;
    return idle.some((watch) => this.isPaused(watch)) ? Math.min(nextTurn, now + retryMs) : nextTurn;
  }

  #checkKey(watch: Watch): string {
    const { policy: _, ...rest } = watch;
    return JSON.stringify([rest, this.#loop.handling.deps.policy().digest]);
  }

  /** Never rejects. */
  #check(watch: Watch): Promise<Verdict> {
    const running = this.#running.get(watch.id);
    // The running check may be based on an earlier record or policy.
    if (running !== undefined)
      return running.then(() => {
        const last = this.#checked.get(watch.id);
        return last?.of === this.#checkKey(watch) ? last.verdict : this.#check(watch);
      });
    const check = this.#judge(watch).finally(() => this.#running.delete(watch.id));
    this.#running.set(watch.id, check);
    return check;
  }

  async #judge(watch: Watch): Promise<Verdict> {
    const { handling, signal } = this.#loop;
    const { deps } = handling;
    const [of, { digest }, wasPaused] = [this.#checkKey(watch), deps.policy(), this.isPaused(watch)];
    let verdict: Verdict = { kind: "unknown" };
    try {
      const isFresh = this.#takeFreshCheck();
      if (!isFresh) await deps.people.loadChannels?.();
      const found = await judgeWatch(deps, watch, isFresh);
      if (!signal.aborted) await this.#apply(watch, found, digest);
      verdict = found;
    } catch (error) {
      if (!signal.aborted)
        deps.log.warn("a watch's rights could not be checked", { watch: watch.id, error: String(error) });
    }
    this.#checked.set(watch.id, { at: deps.clock.now(), of, verdict });
    if (wasPaused !== this.isPaused(watch)) signalWatchesChanged(deps);
    return verdict;
  }

  #takeFreshCheck(): boolean {
    const now = this.#loop.handling.deps.clock.now();
    const recent = this.#freshChecksAt.filter((at) => Math.abs(now - at) < minuteMs);
    this.#freshChecksAt = recent.length < maxFreshChecks ? [...recent, now] : recent;
    return recent.length < maxFreshChecks;
  }

  async #apply(watch: Watch, verdict: Verdict, policy: NonNullable<Watch["policy"]>): Promise<void> {
    const { handling, transact } = this.#loop;
    const { deps } = handling;
    const { suspended, hidesRollouts: _, ...rest } = watch;
    if (verdict.kind === "unknown") return;
    const isAlreadyStored =
      verdict.kind === "holds"
        ? suspended === undefined && confirmsStoredWatch(verdict, watch) && watch.policy === policy
        : suspended === verdict.message;
    if (isAlreadyStored) return;
    await transact(async (tx) => {
      if (!(await isUnchanged(tx, watch))) return;
      if (verdict.kind === "stops") return stopWatch(deps, tx, watch, verdict);
      const { account, hidesRollouts } = verdict;
      await tx.watches.put({ ...rest, account, policy, ...(hidesRollouts && { hidesRollouts }) });
      const resumedNotice = notice("ok", ["The watch of ", bold(formatScope(watch.scope)), " goes on."]);
      if (suspended !== undefined) await notify(deps, tx, watch.channelId, resumedNotice);
    });
    signalWatchesChanged(deps);
  }
}

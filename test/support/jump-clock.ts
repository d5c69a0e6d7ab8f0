// The default clock of a whole bot. Its timers fire only while the process is idle, and a test can move it forward.
// It shows real time, as the sample cluster, the local Slack and tokens do. After a stall it is behind, and catches up timer by timer.
import { setTimeout as sleep } from "node:timers/promises";
import type { Clock } from "../../src/core/ports/clock.ts";
import { backgroundWork, beginWork, trackWork, untilQuiet } from "./work-in-flight.ts";

/** The other tiers have servers in other processes, whose work this one can't see. They stay on real time. */
export const isDefaultSuite = process.argv.slice(1).some((file) => /(\.test|\bshard|mutation\/worker)\.ts$/.test(file));

/** Shorter waits are pauses between polls. The bot's shortest time-out is this long. */
const heldFromMs = 200;
/** The time stops this far past a timer that has not fired. So a lease, 10 s at least, can't end before its renewal. */
const maxLateMs = 5_000;
/** A test that keeps the process busy until a timer has fired would otherwise never end. */
const maxHeldLooks = 300;
const slowStepMs = 10;
const dueTimer = "a timer that is due";

/** For a deadline outside the bot. After a stall it is overdue together with the bot's timers, which must fire first. */
export async function untilTimersFired(): Promise<void> {
  for (let round = 0; round < maxHeldLooks; round += 1)
    if (!(await untilQuiet(maxHeldLooks)) || !backgroundWork().includes(dueTimer)) return;
}

interface Waiting {
  readonly ms: number;
  readonly dueAt: number;
  readonly isHeld: boolean;
  readonly done: () => void;
  timer?: NodeJS.Timeout;
}

export class JumpClock implements Clock {
  readonly #isReal: boolean;
  readonly #waiting = new Set<Waiting>();
  #ahead = 0;
  #shown = 0;
  /** When the first held timer is due; null if that must be looked up again. */
  #firstDueAt: number | null = null;
  #isCatchingUp = false;
  /** After a stall: when the timers were due whose work is under way. It holds the time back until they are set again. */
  #firedDueAt = Infinity;
  /** How far the time has come in `slowDuring`, without the jumps. */
  #slowTime: number | null = null;

  /** With "real", timers fire on time whatever the process does. */
  constructor(time: "idle" | "real" = isDefaultSuite ? "idle" : "real") {
    this.#isReal = time === "real";
    if (!this.#isReal) trackWork();
  }

  now(): number {
    if (this.#isReal) return this.#real();
    const limit = Math.min(this.#firstDue(), this.#firedDueAt) + maxLateMs;
    this.#shown = Math.max(this.#shown, Math.min(this.#real(), limit));
    return this.#shown;
  }

  /** Ends every wait that falls due, at once: also the time-outs of calls under way, unless the test has waited for `idle`. */
  jump(ms: number): void {
    const to = this.now() + ms;
    this.#shown = to;
    this.#ahead += ms;
    this.#firedDueAt += ms;
    for (const one of [...this.#waiting]) {
      if (one.isHeld && one.dueAt <= to) one.done();
      else this.#arm(one);
    }
  }

  /** A timer is due and has not fired, or its work is under way. A jump would come on top of its delay. */
  isLate(): boolean {
    return this.#isCatchingUp || this.#firstDue() <= this.#real();
  }

  /** Ends the waits of exactly this length without moving the time, so no lease runs out with them. */
  expire(ms: number): void {
    for (const one of [...this.#waiting]) if (one.ms === ms) one.done();
  }

  /**
   * Until `work` has ended, time passes only while the process is idle. A call that a test holds back for that work is then as
   * far from its time-out on a busy machine as on a quiet one.
   */
  async slowDuring<T>(work: () => Promise<T>): Promise<T> {
    this.#slowTime = this.now() - this.#ahead;
    void this.#tickWhileSlow();
    try {
      return await work();
    } finally {
      this.#slowTime = null;
      for (const one of [...this.#waiting]) this.#arm(one);
    }
  }

  wait(ms: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (signal?.aborted === true) return resolve();
      const done = (): void => {
        clearTimeout(one.timer);
        this.#waiting.delete(one);
        if (one.dueAt === this.#firstDueAt) this.#firstDueAt = null;
        signal?.removeEventListener("abort", done);
        resolve();
      };
      const isHeld = !this.#isReal && ms >= heldFromMs;
      // `now` can stop at this time, and must be whole like the system's: a vote's token is invalid otherwise.
      const dueAt = (isHeld ? this.now() : this.#wall()) + Math.ceil(ms);
      const one: Waiting = { ms, dueAt, isHeld, done };
      if (isHeld) this.#firstDueAt = Math.min(this.#firstDue(), one.dueAt);
      this.#waiting.add(one);
      signal?.addEventListener("abort", done, { once: true });
      this.#arm(one);
    });
  }

  #wall(): number {
    return Date.now() + this.#ahead;
  }

  #real(): number {
    return this.#slowTime === null ? this.#wall() : this.#slowTime + this.#ahead;
  }

  async #tickWhileSlow(): Promise<void> {
    while (this.#slowTime !== null) {
      await sleep(slowStepMs);
      await untilQuiet(maxHeldLooks);
      if (this.#slowTime !== null) this.#slowTime += slowStepMs;
    }
  }

  #firstDue(): number {
    this.#firstDueAt ??= this.#heldUntil(Infinity).reduce((first, { dueAt }) => Math.min(first, dueAt), Infinity);
    return this.#firstDueAt;
  }

  #heldUntil(time: number): Waiting[] {
    return [...this.#waiting].filter(({ isHeld, dueAt }) => isHeld && dueAt <= time);
  }

  #arm(one: Waiting): void {
    clearTimeout(one.timer);
    const left = one.dueAt - (one.isHeld ? this.#real() : this.#wall());
    if (left > 0) one.timer = setTimeout(() => this.#arm(one), Math.min(left, 2_147_483_647));
    else if (!one.isHeld) one.done();
    else if (!this.#isCatchingUp) void this.#catchUp();
  }

  /** Fires the due timers in order, and lets the work of each end before a later one fires. */
  async #catchUp(): Promise<void> {
    this.#isCatchingUp = true;
    const end = beginWork(dueTimer);
    while (this.#firstDue() <= this.#real()) {
      const dueBefore = this.now();
      const isQuiet = await untilQuiet(maxHeldLooks);
      const until = isQuiet ? Math.min(this.now(), this.#firstDue() + heldFromMs) : dueBefore;
      const isBehind = this.#firstDue() + maxLateMs < this.#real();
      if (isBehind) this.#firedDueAt = this.#firstDue();
      for (const one of this.#heldUntil(until).sort((a, b) => a.dueAt - b.dueAt)) one.done();
      if (isBehind) await untilQuiet(maxHeldLooks);
      this.#firedDueAt = Infinity;
    }
    end();
    this.#isCatchingUp = false;
  }
}

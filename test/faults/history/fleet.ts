// Runs bots that share one store and one clock. After a kill, a survivor or a new process takes over.

import type { TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { replicaFile } from "../../postgres/replicas.ts";
import { CrashingBot } from "../../support/crashing-bot.ts";
import { webhookToken } from "../../support/incidents.ts";
import type { JumpClock } from "../../support/jump-clock.ts";
import type { TestEnv } from "../../support/test-env.ts";
import type { Backend } from "./backends.ts";

const env = { BOT_PACE: "none", BOT_LEAPS: "between-calls", WEBHOOK_TOKEN: webhookToken };
const pollEveryMs = 50;
/** Only what hangs takes so long. */
const timeoutMs = 180_000;

export async function eventually(what: string, isSo: () => boolean, meanwhile?: () => unknown): Promise<void> {
  const until = performance.now() + timeoutMs;
  while (!isSo()) {
    if (performance.now() > until) throw new Error(`waited in vain for ${what}`);
    await meanwhile?.();
    await sleep(pollEveryMs);
  }
}

export class Fleet {
  readonly bots: CrashingBot[] = [];
  readonly testEnv: TestEnv;
  readonly clock: JumpClock;
  readonly #backend: Backend;

  constructor(t: TestContext, of: { readonly testEnv: TestEnv; readonly clock: JumpClock; readonly backend: Backend }) {
    this.testEnv = of.testEnv;
    this.clock = of.clock;
    this.#backend = of.backend;
    t.after(() => {
      for (const bot of this.bots) bot.end();
    });
  }

  get alive(): number {
    return this.bots.filter(({ isAlive }) => isAlive).length;
  }

  /** Those that do not run. The first one makes the keys. */
  async start(): Promise<void> {
    const { testEnv, clock } = this;
    for (let index = 0; index < this.#backend.replicas; index += 1) {
      const configFile = index === 0 ? testEnv.configFile : replicaFile(testEnv, `data${index}`);
      const bot = this.bots[index] ?? new CrashingBot({ ...testEnv, configFile }, () => clock.now(), {}, env);
      this.bots[index] = bot;
      if (!bot.isAlive) await bot.start(this.alive + 1);
    }
  }

  leap(ms: number): void {
    this.clock.jump(ms);
    for (const bot of this.bots) bot.leap(ms);
  }

  /** The clock leaps to the end of the dead one's claims, and only once: a leap ends the survivor's leases too. */
  async goOnUntil(what: string, isSo: () => boolean): Promise<void> {
    this.leap(this.#backend.leasesMs);
    let hasSurvivor = this.alive > 0;
    await eventually(what, isSo, async () => {
      if (this.alive > 0) return;
      // The other one came to the same point, with claims of its own.
      if (hasSurvivor) this.leap(this.#backend.leasesMs);
      hasSurvivor = false;
      await this.start();
    });
  }
}

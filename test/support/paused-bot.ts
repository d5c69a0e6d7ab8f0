// Pauses a bot's process between recording its intent and writing, while the test changes things around it.
import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { systemClock } from "../../demo/slack/clock.ts";
import { CrashingBot } from "./crashing-bot.ts";
import { ask, idOf, seedDeployment, until, waitForFirstRevision, writesFor } from "./scenario-steps.ts";
import { ben, finn, startTestEnv, type TestEnv } from "./test-env.ts";

export interface PauseScenario {
  /** While the process stands still. */
  readonly meanwhile: (testEnv: TestEnv, name: string) => void | Promise<void>;
  readonly ends: string;
  /** Writes that took effect. */
  readonly writes: number;
}

export async function pauseBeforeWrite(t: TestContext, { meanwhile, ends, writes }: PauseScenario): Promise<void> {
  const name = "standing";
  const testEnv = await startTestEnv(t);
  seedDeployment(testEnv.cluster, name);
  await waitForFirstRevision(testEnv.cluster, name);
  const bot = new CrashingBot(testEnv, systemClock.now);
  t.after(() => bot.end());
  await bot.start();
  const image = "registry.acme.example/shop/web:v2";
  const card = await ask(testEnv, `set image shop/${name} ${name}=${image}`, name);
  await testEnv.vote(ben, card, "approve");
  await bot.arm({ when: "after", word: "write.intended", times: 1, stands: true });
  await testEnv.vote(finn, card, "approve");
  await bot.standing();
  await meanwhile(testEnv, name);
  bot.signal("SIGCONT");
  await until(testEnv, card, ends, 30_000);
  assert.equal(writesFor(testEnv.cluster, idOf(card)).filter((entry) => entry.code < 300).length, writes);
  await bot.stop();
}

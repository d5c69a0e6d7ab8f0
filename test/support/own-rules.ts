// Starts a bot on the demo's cluster, with a test's own rules for changes.

import { after } from "node:test";
import { parseDocument } from "yaml";
import { sendCommand } from "./chat.ts";
import { JumpClock } from "./jump-clock.ts";
import { advanceTime, rateLimitRefillMs } from "./scenario-steps.ts";
import { ana, startTestEnv } from "./test-env.ts";

export const oneLead = { count: 1, from: "payments-leads" };

export const withRules = (rules: readonly object[]) => (text: string) => {
  const config = parseDocument(text);
  config.setIn(["policy", "rules"], [{ name: "reads", when: { actions: ["read", "own"] }, allow: true }, ...rules]);
  return String(config);
};

export async function startWithRules(rules: readonly object[]) {
  const testEnv = await startTestEnv({ after }, { config: withRules(rules) });
  const clock = new JumpClock();
  await testEnv.startBot({ clock });
  const say = async (text: string): Promise<string> => {
    await advanceTime({ testEnv, clock }, rateLimitRefillMs);
    return sendCommand(testEnv, ana, text);
  };
  return { testEnv, clock, say };
}

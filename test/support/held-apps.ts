// What the tests of a suspension after a rollback share.
import type { Message } from "../../demo/slack/records.ts";
import { minuteMs } from "../../src/core/time/duration.ts";
import { until } from "../cluster/until.ts";
import { requestAndComplete, sendCommand } from "./chat.ts";
import { lineOf } from "./incidents.ts";
import type { JumpClock } from "./jump-clock.ts";
import { jumpWhenIdle } from "./runbooks.ts";
import { ana, type BotEnv } from "./test-env.ts";

export const postsSaying = ({ slack }: BotEnv, channel: string, says: RegExp): readonly Message[] =>
  slack.messages(channel).filter((one) => says.test(lineOf(one)));

export const eventually = (what: string, holds: () => Promise<boolean> | boolean): Promise<true> =>
  until({ what, withinMs: 60_000 }, async () => (await holds()) || undefined);

/** Lets the bot check its suspensions once more. */
export async function staysBecause(env: BotEnv, clock: JumpClock, workload: string, why: RegExp): Promise<void> {
  await jumpWhenIdle(env, clock, () => 2 * minuteMs);
  await env.idle();
  await showsSuspension(env, workload, why);
}

export async function showsSuspension(env: BotEnv, workload: string, why: RegExp): Promise<void> {
  let status = "";
  await eventually(`status says ${why.source}`, async () => {
    status = await sendCommand(env, ana, `status ${workload}`);
    return /stays suspended after a rollback/.test(status) && why.test(status);
  }).catch((cause) => {
    throw new Error(status, { cause });
  });
}

/** Returns the command that ends the freeze. */
export async function freezeMarketing(env: BotEnv): Promise<string> {
  const card = await requestAndComplete(env, ana, "freeze production/marketing for 2h because of the launch");
  return `unfreeze ${/fz-\w+/.exec(card)?.[0]}`;
}

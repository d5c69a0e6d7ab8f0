// Finds out whether Slack is down. Cached answers hide an outage, so this makes a call of its own.

import { withTimeout } from "../../core/async/timeout.ts";
import { hasDetail, isRefusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";

/** A refusal is an answer. `slow`: there is none yet, but Slack does not count as down. */
type SlackState = "answers" | "slow" | "down";

const answerWithinMs = 1_000;

export async function askSlack({ people, clock, channels }: Deps, maxAgeMs: number): Promise<SlackState> {
  const isDown = (): boolean => people.isAway?.() === true;
  if (isDown()) return "down";

  const answer = await withTimeout(clock, answerWithinMs, people.channel(channels.approvals, maxAgeMs), () => null);
  if (isDown()) return "down";

  const isSilent = answer === null || (isRefusal(answer) && hasDetail(answer, "no-answer"));
  return isSilent ? "slow" : "answers";
}

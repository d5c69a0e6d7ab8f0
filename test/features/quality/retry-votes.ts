// Retries a vote when Slack's three seconds for opening a form expire on a busy machine.
import type { BotEnv } from "../../support/test-env.ts";

const maxTries = 3;

export function withVoteRetries<P extends BotEnv>(place: P): P {
  const vote: BotEnv["vote"] = async (...args) => {
    for (let tries = 1; ; tries++) {
      try {
        return await place.vote(...args);
      } catch (error) {
        if (tries === maxTries || !String(error).includes("a modal for")) throw error;
      }
    }
  };
  return { ...place, vote };
}

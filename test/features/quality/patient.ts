// Retries a vote when Slack's three seconds for opening a form expire on a busy machine.
import type { Place } from "../../support/town.ts";

const mostTries = 3;

export function patient<P extends Place>(place: P): P {
  const vote: Place["vote"] = async (...args) => {
    for (let tries = 1; ; tries++) {
      try {
        return await place.vote(...args);
      } catch (error) {
        if (tries === mostTries || !String(error).includes("a modal for")) throw error;
      }
    }
  };
  return { ...place, vote };
}

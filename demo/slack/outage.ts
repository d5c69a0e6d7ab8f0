// Takes the local Slack away, its Web API and its sockets, and brings it back.
import type { Fault } from "./faults.ts";
import type { LocalSlack } from "./local-slack.ts";

/** Slack answers 503, never answers, or resets each connection. */
export type SlackOutage = "unavailable" | "hanging" | "resetting";

const faults: Readonly<Record<SlackOutage, Fault>> = {
  unavailable: { status: 503 },
  hanging: { hang: true },
  resetting: { reset: true },
};

/** Returns the function that brings it back. Both drop the faults that a test has ordered with `failNext`. */
export function takeSlackAway(slack: LocalSlack, outage: SlackOutage = "unavailable"): () => void {
  const endSockets = outage === "hanging" ? slack.halfOpen : slack.closeSockets;
  slack.clearFaults();
  slack.failNext("*", faults[outage], Number.POSITIVE_INFINITY);
  endSockets();

  // A socket may still open with a ticket from before the outage.
  const stopListening = slack.listen((change) => {
    if (change.kind === "app") endSockets();
  });

  return () => {
    stopListening();
    slack.closeSockets();
    slack.clearFaults();
  };
}

// Recognizes the answers to a write that mean "nothing was done, send it again soon".
import { textAt } from "../../core/json/json.ts";
import type { TurnedAway } from "../../core/ports/cluster-writes.ts";
import { plansWebhookName } from "../../kubernetes/enforcement.ts";
import type { Answer } from "./answer.ts";
import { isRejection } from "./refusals.ts";
import { resendDelayMs } from "./request.ts";

/** A pod gets traffic some seconds after its port has opened. */
const ownWebhookRetryMs = 3_000;

export function turnedAway(path: string, answer: Answer): TurnedAway | null {
  const namesOwnWebhook = textAt(answer.body, "message").includes(`failed calling webhook "${plansWebhookName}"`);
  if (namesOwnWebhook && isRejection(answer))
    return { kind: "turned-away", afterMs: ownWebhookRetryMs, byOwnWebhook: true };

  const afterMs = resendDelayMs(path, answer);
  return afterMs === null ? null : { kind: "turned-away", afterMs };
}

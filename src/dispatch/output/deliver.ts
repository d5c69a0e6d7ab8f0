// Adds the output to its outbox row right before the row is sent, so that the outbox never holds it.
import type { Message } from "../../core/messages/message.ts";
import { notice } from "../../core/messages/notice.ts";
import { outputMessage } from "../../core/messages/output.ts";
import type { OutboxRow } from "../../core/records/outbox.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { Deps } from "../deps.ts";
import { isOwner } from "./access.ts";
import { isOutputRow } from "./save.ts";

/** Returns null where the row is sent as it is stored. Throws if the recipient can't be looked up now, so the row waits. */
export async function deliveryMessage(deps: Deps, row: OutboxRow): Promise<Message | null> {
  if (!isOutputRow(row)) return null;
  const [saved, request] = await Promise.all([
    deps.store.outputs.get(row.request),
    deps.store.requests.get(row.request),
  ]);
  if (saved === null || request === null || deps.clock.now() >= saved.expiresAt)
    return notice("warn", [`The output of ${row.request} expired before it could be sent.`]);
  const userId = row.to.channelId;
  deps.people.forget?.([userId], []);
  const person = await deps.people.person(userId);
  if (isRefusal(person) && person.code === "identity-unknown") throw new Error("the requester can't be looked up");
  if (isRefusal(person) || !isOwner(saved.owner, person)) return null;
  return outputMessage({ saved, title: request.plan.title });
}

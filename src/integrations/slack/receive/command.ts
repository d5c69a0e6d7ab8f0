// Handles slash commands: a fast answer goes in the acknowledgement, and a slow one follows it.

import { withTimeout } from "../../../core/async/timeout.ts";
import type { CommandInput } from "../../../core/ports/surface.ts";
import { ackBody, answer } from "./answer.ts";
import type { Ack, InboundService } from "./context.ts";
import type { Incoming } from "./incoming.ts";
import { askWithTimeout, overloadRefusal } from "./reply-timeout.ts";
import { sendFiles } from "./send-files.ts";

/** Slack waits three seconds for an acknowledgement. This limit keeps every acknowledgement within one second. */
const readyWithinMs = 700;

export async function handleCommand(
  receiveContext: InboundService,
  incoming: Extract<Incoming, { kind: "command" }>,
  ack: Ack,
): Promise<void> {
  const { slack, works } = receiveContext;
  const { origin, trigger } = incoming;
  if (incoming.command.replace(/^\//, "") !== slack.command) {
    return ack({
      response_type: "ephemeral",
      text: `This bot's command is /${slack.command}. To start, type /${slack.command} help`,
    });
  }
  const input: CommandInput = { origin, text: incoming.text, document: null };
  const ready = slack.surface.ready(input);
  const earlyReply =
    ready === null
      ? null
      : ((await valueIfReady(ready)) ?? (await withTimeout(slack.clock, readyWithinMs, ready, () => null)));
  const ackPayload = earlyReply === null || trigger.isMoved === true ? null : ackBody(earlyReply);
  const blocks = ackPayload === null ? null : slack.blockSupport.forAck(ackPayload.rest.blocks);
  // An acknowledgement passes through no client, so it can't wait for the guard's lookup.
  const needsGuard = ackPayload?.body.response_type === "in_channel" && !slack.sharing.isKnownOpen(origin.channelId);
  if (ackPayload !== null && blocks !== null && !needsGuard) {
    await ack({ ...ackPayload.body, blocks });
    if (ackPayload.rest.attachments.length > 0) works.start("files", () => sendFiles(slack, ackPayload.rest, origin));
    return;
  }
  await ack();
  const started = works.start("command", async () => {
    const reply = earlyReply ?? (await askWithTimeout(slack, incoming, () => ready ?? slack.surface.command(input)));
    await answer(slack, reply, origin, trigger);
  });
  if (!started) await answer(slack, { kind: "refusal", refusal: overloadRefusal }, origin, trigger);
}

/** Returns the value if it arrives in this turn of the event loop, or null. Most do, and so need no timer. */
function valueIfReady<T>(promise: Promise<T>): Promise<T | null> {
  return new Promise((resolve, reject) => {
    const turnEnds = setImmediate(resolve, null);
    promise.then((value) => {
      // Saves the event loop a turn.
      clearImmediate(turnEnds);
      resolve(value);
    }, reject);
  });
}

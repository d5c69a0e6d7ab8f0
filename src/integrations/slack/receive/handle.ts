// Acknowledges each incoming Slack payload, drops duplicates, and routes it to its handler.

import { within } from "../../../core/async/within.ts";
import type { Json } from "../../../core/json/json.ts";
import type { Origin } from "../../../core/ports/surface.ts";
import { refuse } from "../../../core/refusal.ts";
import { newRequestView } from "../render/form-view.ts";
import { ackBody, answer, openView } from "./answer.ts";
import { checkGroupShortcut, isInDirectMessage, movedToBot } from "./between-people.ts";
import { handleButton } from "./button.ts";
import { handleCommand } from "./command.ts";
import type { Ack, InboundService, SlackContext } from "./context.ts";
import { decode } from "./decode.ts";
import { needsIncidentChannel } from "./decode-event.ts";
import { decodeTimelineEvent } from "./decode-timeline-event.ts";
import { handleSuggestion, reloadForm } from "./form-pickers.ts";
import { handleHome } from "./home-tab.ts";
import type { Incoming, Trigger } from "./incoming.ts";
import { handleAboutMessage, handleApplyMessage, handleMessage } from "./message.ts";
import { overloadRefusal } from "./reply-timeout.ts";
import { handleSubmission } from "./submission.ts";

/** Handles one payload. It is always acknowledged, even if its type is unknown. */
export async function handle(receiveContext: InboundService, body: Json, ack: Ack): Promise<void> {
  const { talk } = receiveContext;
  forwardTimelineEvent(receiveContext, body);
  const decoded = decode(body, talk.home);
  if (decoded.kind === "ignored") {
    talk.log.debug("nothing to do for a payload", { because: decoded.because });
    return ack();
  }
  if (decoded.kind === "foreign") return refuseForeign(receiveContext, decoded, ack);
  if (decoded.kind === "suggestion") return handleSuggestion(talk, decoded, ack);
  // A repetition is acknowledged, so that Slack stops repeating it, and does nothing.
  if (!receiveContext.seen.first(keyOf(decoded), talk.clock.now())) return ack();
  const incoming = isInDirectMessage(decoded) ? await movedToBot(talk, decoded) : decoded;
  switch (incoming.kind) {
    case "command":
      return handleCommand(receiveContext, incoming, ack);
    case "submission":
      return handleSubmission(receiveContext, incoming, ack);
    default:
      await ack();
      if (
        incoming.kind === "message" &&
        needsIncidentChannel(incoming.origin) &&
        !(await talk.surface.incidentChannels?.isIncidentChannel(incoming.origin.channelId))
      )
        return;
      if (!receiveContext.works.start(incoming.kind, () => handleAfterAck(receiveContext, incoming))) {
        talk.log.warn("too many requests at once: a payload was refused", { kind: incoming.kind });
        if ("origin" in incoming)
          await answer(talk, { kind: "refusal", refusal: overloadRefusal }, ...whereTo(incoming));
      }
  }
}

/** Duplicate events are passed on too: the listener detects them, also across restarts. */
function forwardTimelineEvent({ talk, works }: InboundService, body: Json): void {
  const { incidentChannels } = talk.surface;
  if (incidentChannels === undefined) return;
  const event = decodeTimelineEvent(body, talk.home);
  if (event !== null && !works.start("event", () => incidentChannels.heard(event)))
    talk.log.warn("too many requests at once: a payload was refused", { kind: event.kind });
}

type Later = Exclude<Incoming, { kind: "ignored" | "foreign" | "suggestion" | "command" | "submission" }>;

/** A message has no trigger, so it can only be answered in its conversation. */
function whereTo(incoming: Extract<Later, { origin: Origin }>): readonly [Origin, Trigger] {
  return [incoming.origin, "trigger" in incoming ? incoming.trigger : { triggerId: "", responseUrl: "" }];
}

async function handleAfterAck(receiveContext: InboundService, incoming: Later): Promise<void> {
  const { talk } = receiveContext;
  switch (incoming.kind) {
    case "message":
      return handleMessage(talk, incoming);
    case "apply-message":
    case "about-message": {
      const refusal = await checkGroupShortcut(talk, incoming);
      if (refusal !== null) return answer(talk, { kind: "refusal", refusal }, ...whereTo(incoming));
      return incoming.kind === "apply-message"
        ? handleApplyMessage(talk, incoming)
        : handleAboutMessage(talk, incoming);
    }
    case "new-request":
      return openNewRequest(talk, incoming);
    case "form-change":
      return reloadForm(talk, incoming);
    case "button":
      return handleButton(talk, incoming);
    case "home":
      return handleHome(talk, incoming.userId);
    case "altered": {
      const { channelId, ts, how, byUserId } = incoming;
      if (how === "edited") {
        const ours = talk.ownPosts.isOurs(channelId, ts, incoming.text, incoming.at);
        const bySelf = byUserId === null || byUserId === talk.home.botUserId;
        if (ours === true || (ours === null && bySelf)) return;
      }
      return talk.surface.postAltered(channelId, ts, how, byUserId);
    }
    default:
      return incoming satisfies never;
  }
}

function keyOf(incoming: Exclude<Incoming, { kind: "ignored" | "foreign" | "suggestion" }>): string {
  return "origin" in incoming ? incoming.origin.deliveryKey : incoming.deliveryKey;
}

async function refuseForeign(
  receiveContext: InboundService,
  incoming: Extract<Incoming, { kind: "foreign" }>,
  ack: Ack,
): Promise<void> {
  await ack();
  receiveContext.talk.log.warn("refused a user of another workspace", { user: incoming.userId });
  if (incoming.trigger.responseUrl === "") return;
  const said = ackBody({ kind: "refusal", refusal: notAMember });
  if (said !== null)
    receiveContext.works.start(
      "foreign",
      async () => void (await receiveContext.talk.respond(incoming.trigger.responseUrl, said.body)),
    );
}

const notAMember = refuse(
  "not-a-member",
  "Your account belongs to another workspace.",
  "Only full members of this workspace can use the bot. Ask one of them to do it.",
);

/** The trigger lasts three seconds. Without the list, the form still takes a command line. */
const verbsMs = 1_500;

/** Handles the global shortcut by opening a form for any command, since a shortcut has no channel. */
async function openNewRequest(talk: SlackContext, incoming: Extract<Incoming, { kind: "new-request" }>): Promise<void> {
  const { origin, trigger } = incoming;
  const verbs = await within(talk.clock, verbsMs, talk.surface.forms?.verbs(origin) ?? Promise.resolve([]), () => []);
  if (await openView(talk, newRequestView(talk.command, verbs), trigger)) return;
  if (verbs.length > 0) await openView(talk, newRequestView(talk.command, []), trigger);
}

// Handles Slack buttons and menus: vote buttons open a form for the stored request, and the rest go to the surface.
import type { Origin, Reply } from "../../../core/ports/surface.ts";
import { isRefusal, refuse } from "../../../core/refusal.ts";
import { directChannelOf } from "../post.ts";
import { answerView } from "../render/views.ts";
import { previousPage, voteView } from "../render/vote-view.ts";
import { within } from "../within.ts";
import { answer, openView, showRefusal } from "./answer.ts";
import type { SlackContext } from "./context.ts";
import { handleHome } from "./home-tab.ts";
import type { Incoming } from "./incoming.ts";
import { askWithTimeout } from "./reply-timeout.ts";
import { turnBack } from "./turn-page.ts";

type ButtonPress = Extract<Incoming, { kind: "button" }>;

/** Slack lets a form be opened for three seconds after the click; some of it was already spent on the way. */
const openMs = 2_500;

export async function handleButton(talk: SlackContext, press: ButtonPress): Promise<void> {
  if (press.action === "open-approve") return openVote(talk, press, "approve");
  if (press.action === "open-deny") return openVote(talk, press, "deny");
  if (press.action === previousPage) return turnBack(talk, press);
  const onHome = press.card.ts === "";
  const origin: Origin = onHome
    ? { ...press.origin, channelId: await directChannelOf(talk, press.origin.account.userId) }
    : await replyOrigin(talk, press);
  const reply = await askWithTimeout(talk, { origin, trigger: press.trigger }, () =>
    talk.surface.press(origin, press.action, press.value, press.card),
  );
  if (!onHome) return answer(talk, reply, origin, press.trigger);
  await answerOnHome(talk, reply, origin, press);
  await handleHome(talk, origin.account.userId);
}

/** A card with replies names itself as its thread. In an incident's channel its answers still belong in the channel. */
async function replyOrigin(talk: SlackContext, { origin, card }: ButtonPress): Promise<Origin> {
  const isIncidentChannel =
    origin.threadTs === card.ts && (await talk.surface.incidentChannels?.isIncidentChannel(origin.channelId)) === true;
  return isIncidentChannel ? { ...origin, threadTs: null } : origin;
}

async function openVote(talk: SlackContext, press: ButtonPress, choice: "approve" | "deny"): Promise<void> {
  const { origin, card, trigger } = press;
  const form = await within(
    talk.clock,
    openMs,
    talk.surface.openVote(origin, choice, press.value, card),
    () => tooLate,
  );
  if (isRefusal(form)) return showRefusal(talk, form, origin, trigger);
  const view = voteView(form, {
    kind: "vote",
    request: form.request,
    version: form.version,
    choice: form.choice,
    token: form.token,
    channelId: origin.channelId,
    threadTs: origin.threadTs,
    ...(form.showsFiles === true ? { page: 0, cardTs: card.ts } : {}),
  });
  if (!(await openView(talk, view, trigger)))
    await answer(talk, { kind: "refusal", refusal: tooLate }, origin, { ...trigger, triggerId: "" });
}

const tooLate = refuse(
  "busy",
  "The form could not be opened in time.",
  "Nothing was recorded. Press the button again.",
);

/** On the Home tab there is no conversation to answer in: a modal shows the answer. */
async function answerOnHome(talk: SlackContext, reply: Reply, origin: Origin, press: ButtonPress): Promise<void> {
  if (reply.kind === "refusal") return showRefusal(talk, reply.refusal, origin, press.trigger);
  if (reply.kind === "message" && press.trigger.triggerId !== "") {
    if (await openView(talk, answerView("Answer", reply.message), press.trigger)) return;
  }
  await answer(talk, reply, origin, press.trigger);
}

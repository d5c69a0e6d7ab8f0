// Handles Slack buttons and menus: vote buttons open a form for the stored request, and the rest go to the surface.

import type { ModalView } from "@slack/types";
import { withTimeout } from "../../../core/async/timeout.ts";
import { aheadOfReads } from "../../../core/async/votes-first.ts";
import type { Origin, Reply, VoteForm } from "../../../core/ports/surface.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { openDirectChannel } from "../post.ts";
import { nextPage, previousPage } from "../render/form-pages.ts";
import { answerView, refusalView } from "../render/views.ts";
import { denyInstead, showDetails, voteView } from "../render/vote-view.ts";
import { answer, openView, showRefusal } from "./answer.ts";
import type { SlackContext } from "./context.ts";
import { handleHome } from "./home-tab.ts";
import type { Incoming } from "./incoming.ts";
import { askWithTimeout } from "./reply-timeout.ts";
import { openDenial, openDetails, turnPage } from "./turn-page.ts";
import { replaceView } from "./update-view.ts";

type ButtonPress = Extract<Incoming, { kind: "button" }>;

/** Slack lets a form be opened for three seconds after the click; some of it was already spent on the way. */
const openMs = 2_500;

export async function handleButton(slack: SlackContext, press: ButtonPress): Promise<void> {
  if (press.action === "open-approve") return aheadOfReads(() => openVote(slack, press, "approve"));
  if (press.action === "open-deny") return aheadOfReads(() => openVote(slack, press, "deny"));
  if (press.action === previousPage) return turnPage(slack, press, -1);
  if (press.action === nextPage) return turnPage(slack, press, 1);
  if (press.action === showDetails) return openDetails(slack, press);
  if (press.action === denyInstead) return openDenial(slack, press);
  const onHome = press.card.ts === "";
  const origin: Origin = onHome
    ? { ...press.origin, channelId: await openDirectChannel(slack, press.origin.account.userId) }
    : await replyOrigin(slack, press);
  const reply = await askWithTimeout(slack, { origin, trigger: press.trigger }, () =>
    slack.surface.press(origin, press.action, press.value, press.card),
  );
  if (!onHome) return answer(slack, reply, origin, press.trigger);
  await answerOnHome(slack, reply, origin, press);
  await handleHome(slack, origin.account.userId);
}

/** A card with replies names itself as its thread. In an incident's channel its answers still belong in the channel. */
async function replyOrigin(slack: SlackContext, { origin, card }: ButtonPress): Promise<Origin> {
  const isIncidentChannel =
    origin.threadTs === card.ts && (await slack.surface.incidentChannels?.isIncidentChannel(origin.channelId)) === true;
  return isIncidentChannel ? { ...origin, threadTs: null } : origin;
}

async function openVote(slack: SlackContext, press: ButtonPress, choice: "approve" | "deny"): Promise<void> {
  const opening = slack.surface.openVote(press.origin, choice, press.value, press.card);
  try {
    await showVote(slack, await withTimeout(slack.clock, openMs, opening, () => tooLateRefusal), press);
  } finally {
    // A stop waits for this task, so a refusal that comes too late to be shown is still recorded.
    await opening;
  }
}

async function showVote(slack: SlackContext, form: VoteForm | Refusal, press: ButtonPress): Promise<void> {
  const { origin, card, trigger } = press;
  if (isRefusal(form)) return showButtonRefusal(slack, form, origin, press);
  const view = voteView(form, {
    kind: "vote",
    request: form.request,
    version: form.version,
    choice: form.choice,
    token: form.token,
    channelId: origin.channelId,
    threadTs: origin.threadTs,
    cardTs: card.ts,
    ...(card.isPrivate === true ? { privateValue: press.value } : {}),
  });
  if (!(await showView(slack, view, press)))
    await answer(slack, { kind: "refusal", refusal: tooLateRefusal }, origin, { ...trigger, triggerId: "" });
}

/** Slack opens no form over another one, so a button in a form replaces that form. */
function showView(slack: SlackContext, view: ModalView, { view: open, trigger }: ButtonPress): Promise<boolean> {
  return open === undefined ? openView(slack, view, trigger) : replaceView(slack, open.id, view);
}

async function showButtonRefusal(
  slack: SlackContext,
  refusal: Refusal,
  origin: Origin,
  press: ButtonPress,
): Promise<void> {
  if (press.view !== undefined && (await replaceView(slack, press.view.id, refusalView(refusal)))) return;
  await showRefusal(slack, refusal, origin, press.trigger);
}

const tooLateRefusal = refuse(
  "busy",
  "The form could not be opened in time.",
  "No vote was cast. Press the button again.",
);

/** The Home tab has no conversation to answer in, so a modal shows the answer. */
async function answerOnHome(slack: SlackContext, reply: Reply, origin: Origin, press: ButtonPress): Promise<void> {
  if (reply.kind === "refusal") return showButtonRefusal(slack, reply.refusal, origin, press);
  if (reply.kind === "message" && press.trigger.triggerId !== "") {
    if (await showView(slack, answerView("Answer", reply.message), press)) return;
  }
  await answer(slack, reply, origin, press.trigger);
}

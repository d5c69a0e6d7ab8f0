// Turns the pages of an approval form, and opens its details.
// Each page is rendered again from the stored request, so a changed plan is refused.
import type { ModalView } from "@slack/types";
import { withTimeout } from "../../../core/async/timeout.ts";
import type { Origin } from "../../../core/ports/surface.ts";
import { isRefusal, refuse } from "../../../core/refusal.ts";
import { readVoteMemo } from "../render/memo.ts";
import { refusalView } from "../render/views.ts";
import { voteView } from "../render/vote-view.ts";
import { answer } from "./answer.ts";
import type { Ack, SlackContext } from "./context.ts";
import { toAccount } from "./decode.ts";
import type { Incoming } from "./incoming.ts";
import { type RefusalReply, refuseOnFault, withReplyTimeout } from "./reply-timeout.ts";
import { ackMs, replaceView, showProgress } from "./update-view.ts";

export async function showNextPage(
  slack: SlackContext,
  { userId, metadata, deliveryKey, viewId, trigger }: Extract<Incoming, { kind: "submission" }>,
  ack: Ack,
): Promise<void> {
  const turn = { userId, metadata, deliveryKey };
  const page = refuseOnFault(slack, loadPage(slack, turn, 1));
  const early = await withTimeout(slack.clock, ackMs, page, () => null);
  if (early !== null) return ack({ response_action: "update", view: pageView(early) });
  const finish = await showProgress(slack, viewId, ack);
  const late = await withReplyTimeout(slack, page);
  if (await finish(pageView(late))) return;
  const refusal = late.kind === "refusal" ? late.refusal : notShownRefusal;
  await answer(slack, { kind: "refusal", refusal }, formOrigin(slack, turn), { ...trigger, triggerId: "" });
}

const notShownRefusal = refuse(
  "busy",
  "The next page could not be shown.",
  "No vote was cast. Press the button on the card again.",
);

type Press = Extract<Incoming, { kind: "button" }>;

export const showPreviousPage = (slack: SlackContext, press: Press): Promise<void> => renderAgain(slack, press, -1);

export const openDetails = (slack: SlackContext, press: Press): Promise<void> => renderAgain(slack, press, 0);

async function renderAgain(slack: SlackContext, { origin, view }: Press, offset: -1 | 0): Promise<void> {
  if (view === undefined) return;
  const turn = { userId: origin.account.userId, metadata: view.metadata, deliveryKey: origin.deliveryKey };
  // With the hash, a late page can't replace the answer to a vote that was submitted meanwhile.
  await replaceView(slack, view.id, pageView(await loadPage(slack, turn, offset)), view.hash);
}

interface Turn {
  readonly userId: string;
  readonly metadata: string;
  readonly deliveryKey: string;
}

type Page = { readonly kind: "page"; readonly view: ModalView } | RefusalReply;

const pageView = (page: Page): ModalView => (page.kind === "page" ? page.view : refusalView(page.refusal));

function formOrigin(slack: SlackContext, { userId, metadata, deliveryKey }: Turn): Origin {
  const { channelId = "", threadTs = null } = readVoteMemo(metadata) ?? {};
  return { account: toAccount(userId, slack.home), channelId, threadTs, surface: "form", deliveryKey };
}

const noPagesRefusal = refuse("forged-vote", "This form has no pages.", "Use the buttons on the request's card.");

async function loadPage(slack: SlackContext, turn: Turn, offset: -1 | 0 | 1): Promise<Page> {
  const memo = readVoteMemo(turn.metadata);
  if (memo?.cardTs === undefined) return { kind: "refusal", refusal: noPagesRefusal };
  const { request, version, choice, channelId } = memo;
  const token = memo.privateValue?.split(":")[2];
  const card = { channelId, ts: memo.cardTs, ...(token === undefined ? {} : { isPrivate: true as const }) };
  const value = [request, version, ...(token === undefined ? [] : [token])].join(":");
  const form = await slack.surface.openVote(formOrigin(slack, turn), choice, value, card);
  if (isRefusal(form)) return { kind: "refusal", refusal: form };
  const page = Math.max(0, (memo.page ?? 0) + offset);
  return { kind: "page", view: voteView(form, { ...memo, token: form.token, page }, "open") };
}

// Turns the pages of an approval form, and opens its details.
// Each page is rendered again from the stored request, so a changed plan is refused.
import type { ModalView } from "@slack/types";
import { within } from "../../../core/async/within.ts";
import { isRefusal, refuse } from "../../../core/refusal.ts";
import { readVoteMemo } from "../render/memo.ts";
import { refusalView } from "../render/views.ts";
import { voteView } from "../render/vote-view.ts";
import type { Ack, SlackContext } from "./context.ts";
import { accountOf } from "./decode.ts";
import type { Incoming } from "./incoming.ts";
import { ackMs, inProgressView, show } from "./update-view.ts";

export async function turnForward(
  talk: SlackContext,
  { userId, metadata, deliveryKey, viewId }: Extract<Incoming, { kind: "submission" }>,
  ack: Ack,
): Promise<void> {
  const view = pageView(talk, { userId, metadata, deliveryKey }, 1);
  const early = await within(talk.clock, ackMs, view, () => null);
  await ack({ response_action: "update", view: early ?? inProgressView() });
  if (early === null) await show(talk, viewId, await view);
}

type Press = Extract<Incoming, { kind: "button" }>;

export const turnBack = (talk: SlackContext, press: Press): Promise<void> => renderAgain(talk, press, -1);

export const unfold = (talk: SlackContext, press: Press): Promise<void> => renderAgain(talk, press, 0);

async function renderAgain(talk: SlackContext, { origin, view }: Press, by: -1 | 0): Promise<void> {
  if (view === undefined) return;
  const turn = { userId: origin.account.userId, metadata: view.metadata, deliveryKey: origin.deliveryKey };
  await show(talk, view.id, await pageView(talk, turn, by));
}

interface Turn {
  readonly userId: string;
  readonly metadata: string;
  readonly deliveryKey: string;
}

async function pageView(
  talk: SlackContext,
  { userId, metadata, deliveryKey }: Turn,
  by: -1 | 0 | 1,
): Promise<ModalView> {
  const memo = readVoteMemo(metadata);
  if (memo?.cardTs === undefined)
    return refusalView(refuse("forged-vote", "This form has no pages.", "Use the buttons on the request's card."));
  const { request, version, choice, channelId, threadTs } = memo;
  const origin = { account: accountOf(userId, talk.home), channelId, threadTs, surface: "form", deliveryKey } as const;
  const token = memo.privateValue?.split(":")[2];
  const card = { channelId, ts: memo.cardTs, ...(token === undefined ? {} : { isPrivate: true as const }) };
  const value = [request, version, ...(token === undefined ? [] : [token])].join(":");
  const form = await talk.surface.openVote(origin, choice, value, card);
  if (isRefusal(form)) return refusalView(form);
  return voteView(form, { ...memo, token: form.token, page: Math.max(0, (memo.page ?? 0) + by) }, "open");
}

// Notifies the admins of component outages through the outbox, or directly if the store is down.

import { partName } from "../core/ports/health.ts";
import type { Store, Tx } from "../core/ports/store.ts";
import { StoreUnavailable } from "../core/ports/store.ts";
import { isRefusal } from "../core/refusal.ts";
import { insist } from "../integrations/slack/insist.ts";
import { postDirectly } from "../integrations/slack/outbox/direct.ts";
import type { Base } from "./base.ts";
import type { News } from "./health/step.ts";
import { newsMessage } from "./health/words.ts";
import type { Workspace } from "./slack.ts";

type Tell = (news: readonly News[]) => Promise<void>;

/** Several replicas see the same outage. Only the first to report it within this time posts a message. */
const saidOnceForMs = 120_000;

/** Throws when the configured channel is not there. */
export async function tellOperators(
  base: Pick<Base, "config" | "clock" | "bell">,
  { store, workspace }: { readonly store: Store; readonly workspace: Workspace },
): Promise<Tell> {
  const channelId = await channelOf(base, workspace);
  return async (news) => {
    try {
      await store.transact((tx) => put(tx, news, { channelId, now: base.clock.now() }));
      base.bell.ring({ audit: 0 });
    } catch (error) {
      if (!(error instanceof StoreUnavailable)) throw error;
      await postDirectly(workspace.reached, channelId, newsMessage(news));
    }
  };
}

async function channelOf(
  { config, clock }: Pick<Base, "config" | "clock">,
  { people, channels }: Workspace,
): Promise<string> {
  const { notifyChannel } = config.operations;
  if (notifyChannel === null) return channels.audit;
  const id = await insist({ clock, forMs: Number.POSITIVE_INFINITY }, () => people.channelId(notifyChannel));
  if (isRefusal(id)) throw new Error(`${id.message} ${id.hint}`);
  return id;
}

async function put(
  tx: Tx,
  news: readonly News[],
  { channelId, now }: { readonly channelId: string; readonly now: number },
): Promise<void> {
  const unsaid: News[] = [];
  for (const one of news) {
    const key = `health:${one.kind}:${partName(one.part)}`;
    if (await tx.seen.mark(key, now + saidOnceForMs)) unsaid.push(one);
  }
  if (unsaid.length === 0) return;
  await tx.outbox.put({
    key: `health:${now}:${unsaid.map((one) => partName(one.part)).join(",")}`,
    living: false,
    to: { channelId, thread: null },
    message: newsMessage(unsaid),
    request: null,
    lane: "story",
  });
}

// Notifies the admins of component outages through the outbox, or directly if the store is down.

import { componentCatalog } from "../core/components.ts";
import { bold, type Message, message, type Part, time } from "../core/messages/message.ts";
import { componentName } from "../core/ports/health.ts";
import type { Store, Tx } from "../core/ports/store.ts";
import { StoreUnavailable } from "../core/ports/store.ts";
import { sentence } from "../core/verbs/command-text.ts";
import { postDirectly } from "../integrations/slack/outbox/direct.ts";
import { retrySlackCall } from "../integrations/slack/retry.ts";
import type { AppContext } from "./base.ts";
import type { HealthEvent } from "./health/transitions.ts";
import { requiredChannelId } from "./required-channels.ts";
import type { Workspace } from "./slack.ts";

type Notify = (events: readonly HealthEvent[]) => Promise<void>;

/** Several replicas see the same outage. Only the first to report it within this time posts a message. */
const dedupeMs = 120_000;

/** Throws when the configured channel is not there. */
export async function adminNotifier(
  base: Pick<AppContext, "config" | "clock" | "notifier" | "log">,
  { store, workspace }: { readonly store: Store; readonly workspace: Workspace },
): Promise<Notify> {
  const channelId = await adminChannel(base, workspace, store);
  return async (events) => {
    try {
      await store.transact((tx) => queueNotification(tx, events, { channelId, now: base.clock.now() }));
      base.notifier.ring({ audit: 0 });
    } catch (error) {
      if (!(error instanceof StoreUnavailable)) throw error;
      await postDirectly(workspace.reached, channelId, healthMessage(events));
    }
  };
}

async function adminChannel(
  { config, clock, log }: Pick<AppContext, "config" | "clock" | "log">,
  { people, channels }: Workspace,
  store: Store,
): Promise<string> {
  const { notifyChannel } = config.operations;
  if (notifyChannel === null) return channels.audit;
  const lookUp = (name: string) =>
    retrySlackCall({ clock, forMs: Number.POSITIVE_INFINITY }, () => people.channelId(name));
  return requiredChannelId({ store, log, lookUp }, notifyChannel);
}

async function queueNotification(
  tx: Tx,
  events: readonly HealthEvent[],
  { channelId, now }: { readonly channelId: string; readonly now: number },
): Promise<void> {
  const unsent: HealthEvent[] = [];
  for (const event of events) {
    const key = `health:${event.kind}:${componentName(event.part)}`;
    if (await tx.seen.mark(key, now + dedupeMs)) unsent.push(event);
  }
  if (unsent.length === 0) return;
  await tx.outbox.put({
    key: `health:${now}:${unsent.map((event) => componentName(event.part)).join(",")}`,
    living: false,
    to: { channelId, thread: null },
    message: healthMessage(unsent),
    request: null,
    lane: "story",
  });
}

/** Renders one message to the admins that lists the components that went down or recovered. */
export function healthMessage(events: readonly HealthEvent[]): Message {
  const formatTitles = (kind: HealthEvent["kind"]): string =>
    events
      .filter((event) => event.kind === kind)
      .map((event) => event.part.title)
      .join(", ");
  const [down, recovered] = [formatTitles("away"), formatTitles("back")];
  const summary = [
    ...(down === "" ? [] : [`Not working: ${down}.`]),
    ...(recovered === "" ? [] : [`Working again: ${recovered}.`]),
  ].join(" ");
  return message(summary, events.map(renderEvent));
}

function renderEvent(event: HealthEvent): Part {
  const title = bold(event.part.title);
  const { state, alert } = componentCatalog[event.part.kind];
  if (event.kind === "away") {
    const runbook = ` Runbook: ${alert}`;
    return {
      kind: "text",
      icon: "warn",
      text: [title, ` ${state} since `, time(event.since), ". ", ...sentence(event.problem), runbook],
    };
  }
  const text = [title, ": working again. It was down from ", time(event.since), " to ", time(event.until), "."];
  return { kind: "text", icon: "ok", text };
}

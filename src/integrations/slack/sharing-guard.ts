// Keeps all that the bot writes out of channels that another organisation can read, or is invited to.
// Every client of a session passes through here.
import { withTimeout } from "../../core/async/timeout.ts";
import { at, type Json, listAt, textAt } from "../../core/json/json.ts";
import type { Clock } from "../../core/ports/clock.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { makeCache } from "./cache.ts";
import type { Api } from "./clients.ts";
import { isShared } from "./directory-rules.ts";
import { ChannelHeld, type Failure, sharedCode, toFailure } from "./failure.ts";
import { type Method, methods } from "./scopes.ts";
import type { SlackWorkspace } from "./workspace.ts";

export interface SharingGuard {
  /** Returns why nothing may be written to the channel, or null. Never rejects. */
  check(channelId: string): Promise<Failure | null>;
  /** Whether `check` would return null without asking Slack. */
  isKnownOpen(channelId: string): boolean;
  /**
   * Whether Slack says that only members read the channel. With `since`, it must have said so after that time.
   * Throws `ChannelHeld` where `check` fails.
   */
  isPrivate(channelId: string, since?: number): Promise<boolean>;
  /** Takes note of an event that comes from a shared channel, or from one that has become public. */
  heard(payload: Json): void;
  /** Its writes throw `ChannelHeld` where `check` fails. */
  wrap(api: Api): Api;
}

/** These write nothing that a channel's members see. Any other method with a write scope is checked. */
const unseenWrites: ReadonlySet<Method> = new Set([
  "chat.delete",
  "chat.postEphemeral",
  "conversations.archive",
  "conversations.create",
  "conversations.invite",
  "conversations.open",
  "files.delete",
  "files.getUploadURLExternal",
]);

const writes = new Set(
  Object.entries(methods).flatMap(([method, scopes]) => (/:write|:manage/.test(scopes.join()) ? method : [])),
);

const isChecked = (method: Method): boolean => writes.has(method) && !unseenWrites.has(method);

/** Their answers describe channels, which saves the guard a call of its own. */
const describing: ReadonlySet<Method> = new Set(["conversations.create", "conversations.info", "users.conversations"]);

/** A post must end while its outbox row is claimed. A slower answer serves the next try. */
const lookupMs = 2_000;

type Verdict = Failure | "public" | "private";
const shared: Failure = { kind: "refused", code: sharedCode };

function judge(channel: Json, home: SlackWorkspace): Verdict {
  if (textAt(channel, "id") === "") return { kind: "unknown", message: "unreadable answer" };
  if (!isShared(channel, home)) return at(channel, "is_private") === true ? "private" : "public";
  return at(channel, "is_archived") === true ? { kind: "refused", code: "is_archived" } : shared;
}

export function makeSharingGuard(lookup: Api, home: SlackWorkspace, clock: Clock): SharingGuard {
  const verdicts = makeCache<Verdict>({
    clock,
    maxAgeMs: () => minuteMs,
    max: 10_000,
    ask: async (channel) => judge(at(await lookup.call("conversations.info", { channel }), "channel") ?? null, home),
  });
  // A direct message has one reader, whom the directory has checked.
  const isKnownOpen = (channelId: string): boolean =>
    /^[UWD]/.test(channelId) || typeof verdicts.peek(channelId) === "string";

  function lookUp(channelId: string): Promise<Verdict> {
    const timedOut = (): Verdict => ({ kind: "unknown", message: "conversations.info timed out" });
    return withTimeout(clock, lookupMs, verdicts.get(channelId).catch(toFailure), timedOut);
  }

  async function check(channelId: string): Promise<Failure | null> {
    if (isKnownOpen(channelId)) return null;
    const verdict = await lookUp(channelId);
    return typeof verdict === "string" ? null : verdict;
  }

  async function isPrivate(channelId: string, since?: number): Promise<boolean> {
    if (since !== undefined && verdicts.peek(channelId) === "private") verdicts.forget(channelId, clock.now() - since);
    const verdict = verdicts.peek(channelId) ?? (await lookUp(channelId));
    if (typeof verdict !== "string") throw new ChannelHeld(verdict);
    return verdict === "private";
  }

  async function call(api: Api, ...[method, args]: Parameters<Api["call"]>): ReturnType<Api["call"]> {
    const failure = isChecked(method) ? await check(String(args.channel ?? args.channel_id)) : null;
    if (failure !== null) throw new ChannelHeld(failure);
    const askedAt = clock.now();
    // Slack names a canvas without its channel, so the caller adds that for the check alone.
    const answer = await api.call(method, method === "canvases.edit" ? { ...args, channel_id: undefined } : args);
    if (describing.has(method))
      for (const channel of [answer.channel ?? [], listAt(answer, "channels")].flat())
        verdicts.learn(textAt(channel, "id"), judge(channel, home), askedAt);
    return answer;
  }

  return {
    check,
    isKnownOpen,
    isPrivate,
    heard(payload) {
      const channelId = textAt(payload, "event", "channel");
      if (at(payload, "is_ext_shared_channel") === true) verdicts.learn(channelId, shared, clock.now());
      // Source: docs.slack.dev/reference/events/message, subtypes
      else if (textAt(payload, "event", "subtype").startsWith("channel_convert_to_")) verdicts.forget(channelId, -1);
    },
    wrap: (api) => ({ call: (method, args) => call(api, method, args) }),
  };
}

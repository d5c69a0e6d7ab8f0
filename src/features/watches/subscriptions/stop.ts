// Stops a watch that is no longer valid, and reports that once.
import { bold, type Message, type Text } from "../../../core/messages/message.ts";
import { notice } from "../../../core/messages/notice.ts";
import type { Tx } from "../../../core/ports/store.ts";
import type { Watch } from "../../../core/records/watch.ts";
import { sentence } from "../../../core/verbs/command-text.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import { formatArguments, formatScope } from "../model/format.ts";
import { notify, removeWatch, signalWatchesChanged } from "./stored.ts";

export interface Stop {
  readonly message: string;
  /** `channel`: nothing may be posted there any more. `sign-in`: the creator's groups are too old to tell. */
  readonly cause: "channel" | "rights" | "sign-in" | "expiry";
}

/** A watch from the configuration or an annotation is only suspended, since it would otherwise begin again at once. */
export async function stopWatch(deps: Deps, tx: Tx, watch: Watch, { message, cause }: Stop): Promise<void> {
  const ends = watch.source === "command" && cause !== "sign-in";
  if (ends) await removeWatch(deps, tx, watch, { actor: null, message });
  else if (watch.suspended !== message) await tx.watches.put({ ...watch, suspended: message });
  if (!ends && watch.suspended !== undefined) return;
  const to = cause === "channel" ? watch.createdBy?.userId : watch.channelId;
  if (to !== undefined) await notify(deps, tx, to, stopNotice(watch, { message, cause }, ends));
}

function stopNotice({ scope, channelId }: Watch, { message, cause }: Stop, ends: boolean): Message {
  const where: Text = cause === "channel" ? [" in ", { kind: "channel", channelId }] : [];
  const restartHint = ends && cause !== "channel" ? ` To begin it again: \`/ops watch ${formatArguments(scope)}\`` : "";
  const text = ["The watch of ", bold(formatScope(scope)), ...where, ends ? " has ended. " : " is suspended. "];
  return notice(cause === "expiry" ? "info" : "warn", [...text, ...sentence(message + restartHint)]);
}

export const closedChannelMessages = {
  archived: "Its channel was archived.",
  "not-a-member": "The bot was removed from its channel.",
  gone: "Its channel was deleted, or the bot was removed from it.",
} as const;

/** Source: docs.slack.dev/reference/methods/chat.postMessage */
const messagesByError: readonly (readonly [string, string])[] = [
  ["is_archived", closedChannelMessages.archived],
  ["not_in_channel", closedChannelMessages["not-a-member"]],
  ["channel_not_found", closedChannelMessages.gone],
];

/** Called when Slack has permanently refused a message. Most reasons concern only the message, and stop no watch. */
export async function stopInChannel(deps: Deps, channelId: string, reason: string): Promise<void> {
  const [, message] = messagesByError.find(([code]) => reason.includes(code)) ?? [];
  const isInChannel = (watch: Watch): boolean => watch.channelId === channelId && watch.isUntilHealthy !== true;
  if (message === undefined || !(await deps.store.watches.all()).some(isInChannel)) return;
  await deps.store.transact(async (tx) => {
    for (const watch of (await tx.watches.all()).filter(isInChannel))
      await stopWatch(deps, tx, watch, { message, cause: "channel" });
  });
  signalWatchesChanged(deps);
}

// Keeps Slack's last answer about the workspace and the bot, so that the bot can start without Slack.
import { textAt } from "../core/json/json.ts";
import type { Log } from "../core/ports/log.ts";
import { type Store, StoreUnavailable } from "../core/ports/store.ts";
import { isSameBot, type SlackWorkspace } from "../integrations/slack/workspace.ts";

export async function readStoredWorkspace(store: Pick<Store, "settings">): Promise<SlackWorkspace | null> {
  const stored = await store.settings.get("slack-workspace");
  if (textAt(stored, "teamId") === "") return null;

  return {
    teamId: textAt(stored, "teamId"),
    enterpriseId: textAt(stored, "enterpriseId") || null,
    botUserId: textAt(stored, "botUserId"),
    botId: textAt(stored, "botId"),
    teamName: textAt(stored, "teamName"),
    url: textAt(stored, "url"),
  };
}

/** Forgets the channels of another workspace. Throws if that fails. Otherwise a store that takes no writes is no error. */
export async function storeWorkspace(store: Store, log: Log, workspace: SlackWorkspace): Promise<void> {
  const stored = await readStoredWorkspace(store);
  const hasSameNames = stored?.teamName === workspace.teamName && stored.url === workspace.url;
  if (hasSameNames && isSameBot(stored, workspace)) return;

  const isOtherTeam = stored !== null && stored.teamId !== workspace.teamId;
  try {
    await store.transact(async (tx) => {
      await tx.settings.set("slack-workspace", { ...workspace });
      if (isOtherTeam) await tx.settings.set("channel-ids", {});
    });
  } catch (error) {
    if (isOtherTeam || !(error instanceof StoreUnavailable)) throw error;
    log.warn("the workspace was not stored: the next start may wait for slack", { error });
  }
}

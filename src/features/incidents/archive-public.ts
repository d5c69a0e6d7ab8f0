// Archives the public channel that an incident left when it became private, along with the private one.

import { isFirst } from "../../dispatch/dedupe.ts";
import { changeIncident } from "./record/store-step.ts";
import type { TaskHandler } from "./task-handler.ts";

/**
 * This can't happen at the move, because the bot must redact messages there, and Slack allows no edits in an archived
 * channel.
 */
export const archivePublicChannel: TaskHandler = async ({ deps }, { id, endedAt, formerChannels }) => {
  if (endedAt === null) return undefined;
  const due = endedAt + deps.inForce().incidents.archiveAfterMs;
  if (due > deps.clock.now()) return { againAt: due };
  await changeIncident(deps, { id, actor: null }, async (incident, tx) =>
    (await isFirst(tx, `archive-public:${id}`, deps.clock))
      ? { incident, happened: [{ kind: "setting", text: "The bot archives the earlier public channel." }] }
      : null,
  );
  for (const channelId of formerChannels) {
    const refusal = await deps.incidentChannels.archive(channelId);
    if (refusal !== null) deps.log.warn("a channel was not archived", { incident: id, why: refusal.message });
  }
  return undefined;
};

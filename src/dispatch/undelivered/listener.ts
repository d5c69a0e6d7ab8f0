// Handles the messages and files that Slack refuses for good, so that none is lost in silence.

import { TryLater } from "../../core/ports/incident-channels.ts";
import { StoreUnavailable } from "../../core/ports/store.ts";
import type { OutboxListener, OutboxRow } from "../../core/records/outbox.ts";
import type { Deps } from "../deps.ts";
import { replaceFile } from "./file.ts";
import { forward } from "./forward.ts";
import { notifyAdmins } from "./notify-admins.ts";

export function outboxListener(deps: Deps): OutboxListener {
  return {
    async undelivered(row, reason) {
      try {
        await reroute(deps, row, reason);
        return "drop";
      } catch (error) {
        if (error instanceof TryLater) return "retry";
        if (error instanceof StoreUnavailable) throw error;
        // A fault of ours must not keep the row in the outbox for ever.
        deps.log.error("a dropped message was not forwarded", {
          row: row.id,
          error: error instanceof Error ? error : undefined,
        });
        return "drop";
      } finally {
        deps.nudge();
      }
    },
    async fileRefused(row, file) {
      await deps.store.transact((tx) => replaceFile(deps, tx, row, file));
      deps.nudge();
    },
  };
}

async function reroute(deps: Deps, row: OutboxRow, reason: string): Promise<void> {
  const { incidents } = deps.store;
  const ofChannel = await incidents.inChannel(row.to.channelId);
  for (const feature of deps.features) await feature.onUndelivered?.(deps, row.to.channelId, reason);
  // An incident without a channel of its own posts in another one.
  const incident = ofChannel?.id ?? /^inc-\d+(?=:)/.exec(row.key)?.[0];
  await deps.store.transact(async (tx) =>
    forward(deps, tx, { row, reason, incident: incident === undefined ? null : await tx.incidents.get(incident) }),
  );
  await notifyAdmins(deps, row, reason);
}

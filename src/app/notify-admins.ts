// Notifies the admins of component outages through the outbox, or directly if the store is down.
// Announced outages are stored, so that each gets one end, also after a restart and among replicas.

import { isDeepStrictEqual } from "node:util";
import type { Message } from "../core/messages/message.ts";
import { componentName } from "../core/ports/health.ts";
import { type Store, StoreUnavailable, type Tx } from "../core/ports/store.ts";
import type { OutboxRow } from "../core/records/outbox.ts";
import { postDirectly } from "../integrations/slack/outbox/direct.ts";
import type { AppContext } from "./base.ts";
import { isStillSeen, namesInNotice, type Observer, type Outages, updateOutages } from "./health/outages.ts";
import { outageEndMessage, outageMessage } from "./health/render.ts";
import { readOutages, readOutagesFile, writeOutagesFile } from "./health/stored-outages.ts";
import type { ComponentState } from "./health/transitions.ts";
import type { WatchOptions } from "./health/watch.ts";
import type { Workspace } from "./slack.ts";

type Process = Pick<AppContext, "clock" | "runner">;
type Parts = () => readonly ComponentState[];

function observerOf({ clock, runner }: Process, store: Store): Observer {
  return { runner, now: clock.now(), isAlone: store.exclusive };
}

export function adminNotifier(
  base: Process & Pick<AppContext, "config" | "notifier" | "closing">,
  { store, workspace }: { readonly store: Store; readonly workspace: Pick<Workspace, "reached" | "adminChannel"> },
): WatchOptions["notify"] {
  const { dataDirectory } = base.config;
  const channelId = workspace.adminChannel;
  let stored: Outages = {};
  let unstored = readOutagesFile(dataDirectory);
  // A full disk did not take the file, and a read-only run ends as soon as there is room.
  base.closing.add(async () => {
    if (Object.keys(unstored).length > 0) await writeOutagesFile(dataDirectory, unstored);
  });

  async function queueNotices(tx: Tx, parts: Parts): Promise<Outages> {
    const observer = observerOf(base, store);
    const before = { ...unstored, ...(await readOutages(tx)) };
    const { outages, begun, notice, ended } = updateOutages(before, parts(), observer);
    await tx.settings.set("announced-outages", outages);

    const put = (key: string, message: Message) =>
      tx.outbox.put({ key, living: false, to: { channelId, thread: null }, message, request: null, lane: "story" });
    const endKey = `component-back:${observer.now} ${ended.map(({ title }) => title).join(",")}`;
    if (begun.length > 0) await put(notice, outageMessage(begun));
    if (ended.length > 0) await put(endKey, outageEndMessage(ended));
    return outages;
  }

  async function notifyByOutbox(parts: Parts): Promise<void> {
    stored = await readOutages(store);
    const hasUnstored = Object.keys(unstored).length > 0;
    const { outages } = updateOutages(stored, parts(), observerOf(base, store));
    if (!hasUnstored && isDeepStrictEqual(outages, stored)) return;

    stored = await store.transact((tx) => queueNotices(tx, parts));
    base.notifier.ring({ audit: 0 });
    unstored = {};
    if (hasUnstored) await writeOutagesFile(dataDirectory, unstored);
  }

  /** Ends wait for the store, since only it can tell that no other process has announced them. */
  async function notifyDirectly(parts: Parts): Promise<void> {
    const { outages, begun } = updateOutages({ ...stored, ...unstored }, parts(), observerOf(base, store));
    if (begun.length === 0) return;

    await postDirectly(workspace.reached, channelId, outageMessage(begun));
    const names = begun.map(componentName);
    const posted = Object.entries(outages).filter(([name]) => names.includes(name));
    unstored = { ...unstored, ...Object.fromEntries(posted) };
    await writeOutagesFile(dataDirectory, unstored);
  }

  return (parts) =>
    notifyByOutbox(parts).catch((error: unknown) => {
      if (!(error instanceof StoreUnavailable)) throw error;
      return notifyDirectly(parts);
    });
}

/**
 * Whether the row announces an outage that is over, and so must not be sent. Its end still says from when to when it
 * lasted. Other outages in the row are announced again.
 */
export async function withdrawLateNotice(
  base: Process,
  store: Store,
  { key }: Pick<OutboxRow, "key">,
): Promise<boolean> {
  const names = namesInNotice(key);
  if (names.length === 0) return false;

  return store.transact(async (tx) => {
    const outages = { ...(await readOutages(tx)) };
    const own = Object.entries(outages).filter(([, { notice }]) => notice === key);
    const lasting = own.filter(([, outage]) => isStillSeen(outage, observerOf(base, store)));
    if (lasting.length === names.length) return false;

    for (const [name, outage] of own) outages[name] = { ...outage, notice: null };
    await tx.settings.set("announced-outages", outages);
    return true;
  });
}

// Tests that operators get one health notification, whichever of several processes sends it first.
import assert from "node:assert/strict";
import { test } from "node:test";
import { makeWriteNotifier } from "../../../src/app/base.ts";
import type { HealthEvent } from "../../../src/app/health/transitions.ts";
import { adminNotifier } from "../../../src/app/notify-admins.ts";
import type { Workspace } from "../../../src/app/slack.ts";
import type { Config } from "../../../src/core/config/config.ts";
import type { ComponentHealth } from "../../../src/core/ports/health.ts";
import { refuse } from "../../../src/core/refusal.ts";
import { manualClock, temporaryStore } from "../../store/samples.ts";

const part = (name: string): ComponentHealth => ({
  kind: "cluster",
  name,
  title: `Cluster ${name}`,
  problem: "gone",
  stops: true,
  since: 0,
});
const away = (name: string): HealthEvent => ({ kind: "away", part: part(name), problem: "gone", since: 0 });

function parts(tell: string | null) {
  const config = { operations: { notifyChannel: tell } } as Config;
  const base = { config, clock: manualClock(), notifier: makeWriteNotifier() };
  const people = {
    channelId: async (name: string) =>
      name === "#ops" ? "C0OPS" : refuse("no-such-target", `There is no ${name}.`, "Invite me."),
  };
  return { base, workspace: { people, channels: { audit: "C0AUDIT" } } as unknown as Workspace };
}

test("two processes that see the same say it once; what only one sees is said besides", async (t) => {
  const store = await temporaryStore(t, { clock: manualClock() });
  const { base, workspace } = parts("#ops");
  const [one, other] = [
    await adminNotifier(base, { store, workspace }),
    await adminNotifier(base, { store, workspace }),
  ];
  await one([away("a"), away("b")]);
  await other([away("b")]);
  await other([away("b"), away("c")]);
  const rows = await store.outbox.due(Number.MAX_SAFE_INTEGER, 10);
  assert.deepEqual(
    rows.map(({ message, to }) => [to.channelId, message.summary]),
    [
      ["C0OPS", "Not working: Cluster a, Cluster b."],
      ["C0OPS", "Not working: Cluster c."],
    ],
  );
});

test("without a channel of their own they hear in the audit channel; a channel that is not there is said at the start", async (t) => {
  const store = await temporaryStore(t, { clock: manualClock() });
  const { base, workspace } = parts(null);
  await (await adminNotifier(base, { store, workspace }))([away("a")]);
  assert.equal((await store.outbox.due(Number.MAX_SAFE_INTEGER, 10))[0]?.to.channelId, "C0AUDIT");
  const wrong = parts("#nowhere");
  await assert.rejects(adminNotifier(wrong.base, { store, workspace: wrong.workspace }), /There is no #nowhere/);
});

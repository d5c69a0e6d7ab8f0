// Tests the check that every write to a Slack channel passes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { ChannelHeld } from "../../../src/integrations/slack/failure.ts";
import { makeSharingGuard } from "../../../src/integrations/slack/sharing-guard.ts";

function guarded(channel: object | Error) {
  const calls: string[] = [];
  const slack = {
    call: async (method: string) => {
      calls.push(method);
      if (channel instanceof Error) throw channel;
      return method === "users.conversations" ? { channels: [channel] } : { channel };
    },
  };
  const guard = makeSharingGuard(slack, { teamId: "T1", enterpriseId: null }, systemClock);
  return { calls, guard, api: guard.wrap(slack) };
}

const writes = {
  channel: ["chat.postMessage", "chat.update", "conversations.setTopic", "pins.add"],
  channel_id: ["files.completeUploadExternal", "bookmarks.add", "conversations.canvases.create", "canvases.edit"],
};

test("Guarantee (slack): No message, edit, file, topic, bookmark or canvas reaches a channel that is or may be shared", async () => {
  for (const channel of [
    { id: "C1", is_ext_shared: true },
    { id: "C1", is_pending_ext_shared: true },
    {},
    new Error("reset"),
  ]) {
    const { api, calls } = guarded(channel);
    for (const [key, methods] of Object.entries(writes))
      for (const method of methods) await assert.rejects(api.call(method, { [key]: "C1" }), ChannelHeld, method);
    assert.deepEqual([...new Set(calls)], ["conversations.info"]);
  }
});

test("what one person sees, and a channel that was just looked up, cost no lookup", async () => {
  for (const lookup of ["conversations.info", "users.conversations", "conversations.create"]) {
    const { api, calls } = guarded({ id: "C1" });
    await api.call(lookup, {});
    for (const channel of ["C1", "D1"]) await api.call("chat.update", { channel });
    await api.call("chat.postEphemeral", { channel: "C2" });
    assert.deepEqual(calls, [lookup, "chat.update", "chat.update", "chat.postEphemeral"]);
  }
});

test("an event from a shared channel closes it before the cached answer expires", async () => {
  const { api, guard } = guarded({ id: "C1" });
  await api.call("chat.update", { channel: "C1" });
  guard.heard({ is_ext_shared_channel: true, event: { type: "member_joined_channel", channel: "C1" } });
  await assert.rejects(api.call("chat.update", { channel: "C1" }), ChannelHeld);
});

// Tests whom and what the button of an offered message is bound to.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";
import { notice } from "../../src/core/messages/notice.ts";
import { isMessageOffer, offerMessage, useOffer } from "../../src/dispatch/message-offer.ts";

test("an offer holds only for its author, its channel and its unchanged message", async () => {
  const keys = new Set<string>();
  const seen = { mark: async (key: string) => keys.add(key).has(key), forget: async (key: string) => keys.delete(key) };
  const deps = { store: { transact: (work) => work({ seen }) }, clock: { now: () => 0 }, random: randomBytes };
  const origin = { account: { userId: "ana" }, channelId: "C1", preface: { text: "soon" }, deliveryKey: "one" };
  const input = { origin, text: "scale cart 4", document: null };

  const { message } = await offerMessage(deps, input, { messageId: "m", text: ["Run it?"] });
  const [, token] = message.parts.find(({ kind }) => kind === "buttons").buttons[0].value.split(":");

  for (const other of [
    { origin: { ...origin, account: { userId: "ben" } } },
    { origin: { ...origin, channelId: "C2" } },
    { origin: { ...origin, preface: { text: "tomorrow" } } },
    { text: "scale cart 5" },
    { document: { text: "more" } },
  ])
    assert.equal((await useOffer(deps, { ...input, ...other }, token))?.kind, "refusal", JSON.stringify(other));

  assert.equal(await useOffer(deps, input, token), null);
});

test("an answer is an offer only if it has the button that runs the message", () => {
  const withButton = (action) => ({
    kind: "message",
    message: notice("wait", ["Run it?"], [{ action, label: "Run", value: "" }]),
  });

  assert.equal(isMessageOffer(withButton("run-late")), true);
  assert.equal(isMessageOffer(withButton("run-command")), false);
  assert.equal(isMessageOffer({ kind: "nothing" }), false);
});

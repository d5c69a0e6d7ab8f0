// Tests which answers to the bot's first statement make it refuse a database.
import assert from "node:assert/strict";
import { test } from "node:test";
import { signIn } from "../../../../src/integrations/postgres/connection/sign-in.ts";
import { int32, listen, message, ready, row } from "../fake-server.ts";

async function signInTo(t, { conforms = "on", isStore = "f" }) {
  const port = await listen(t, (socket) => {
    const replies = [message("R", int32(0)), row("150004", "f", conforms, isStore)];
    socket.on("data", () => replies.length > 0 && socket.write(Buffer.concat([replies.shift(), ready])));
  });
  const server = { entry: { tls: false }, address: { host: "127.0.0.1", port, database: "shop" } };
  const { connection, ...facts } = await signIn(server, { user: "reader", applicationName: "countersign" }, t.signal);
  await connection.close("aborted");
  return facts;
}

test("a database is refused if it has the tables of a bot's store, or does not say", async (t) => {
  assert.deepEqual(await signInTo(t, {}), { version: 150_004, isStandby: false, announcedPid: undefined });
  await assert.rejects(signInTo(t, { isStore: "t" }), { reason: "own-store" });
  await assert.rejects(signInTo(t, { isStore: "" }), { reason: "closed" });
});

test("a database that reads backslashes differently from the bot's parser is refused", async (t) => {
  await assert.rejects(signInTo(t, { conforms: "off" }), { reason: "backslashes" });
});

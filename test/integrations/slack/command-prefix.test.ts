// Tests that commands in the bot's messages are written as people can type them where they read them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { code, message } from "../../../src/core/messages/message.ts";
import { refusalMessage } from "../../../src/core/messages/refusal-message.ts";
import { messageWithPrefix } from "../../../src/core/messages/with-prefix.ts";
import { refuse } from "../../../src/core/refusal.ts";
import { findCommands, sentence } from "../../../src/core/verbs/command-text.ts";
import { commandPrefix, withCommandPrefix } from "../../../src/integrations/slack/command-prefix.ts";
import { fakeSurface } from "../../support/slack-harness.ts";

const refusal = refuse("no-such-target", "“/ops x” is not found.", "List them: `/ops get pods -n shop`");
const origin = {
  account: { teamId: "T1", enterpriseId: null, userId: "U1" },
  channelId: "C1",
  surface: "slash",
  deliveryKey: "k",
} as const;

test("a command in backticks is code, and a test can read it", () => {
  assert.deepEqual(sentence(refusal.hint), ["List them: ", code("/ops get pods -n shop"), ""]);
  assert.deepEqual(findCommands(refusal.hint), ["get pods -n shop"]);
});

test("a slash command of another name, and a thread, where Slack takes no slash command", async () => {
  const surface = fakeSurface({ command: async () => ({ kind: "refusal", refusal }) });
  const hintOf = async (command: string, threadTs: string | null) => {
    const reply = await withCommandPrefix(surface, command).command({
      origin: { ...origin, threadTs },
      text: "",
      document: null,
    });
    assert.equal(reply.kind, "refusal");
    return reply.kind === "refusal" ? `${reply.refusal.message} ${reply.refusal.hint}` : "";
  };
  assert.equal(await hintOf("/ops", null), "“/ops x” is not found. List them: `/ops get pods -n shop`");
  assert.equal(await hintOf("/deploy", null), "“/ops x” is not found. List them: `/deploy get pods -n shop`");
  assert.equal(await hintOf("/deploy", "1.2"), "“/ops x” is not found. List them: `!get pods -n shop`");
});

test("a refusal shows its command as code with every prefix", () => {
  for (const command of ["/ops get pods", "/deploy get pods", "!get pods"])
    assert.deepEqual(refusalMessage({ ...refusal, hint: `Type \`${command}\`` }).parts[1], {
      kind: "text",
      text: ["Type ", code(command), ""],
    });
});

test("code in a message follows too; what needs no change stays the same message", () => {
  const said = message("Type", [{ kind: "text", text: ["Type ", code("/ops unhalt"), " of /ops things"] }]);
  assert.equal(messageWithPrefix(said, commandPrefix("ops", null)), said);
  assert.deepEqual(messageWithPrefix(said, commandPrefix("ops", "1.2")).parts, [
    { kind: "text", text: ["Type ", code("!unhalt"), " of /ops things"] },
  ]);
});

test("a vote form names the slash command, also if its card has a thread", async () => {
  const body = message("Approve", [{ kind: "small", text: sentence("Undo: `/ops unfreeze fz-4k7m`") }]);
  const surface = withCommandPrefix(fakeSurface({ openVote: async () => ({ body }) as never }), "/deploy");
  const form = await surface.openVote({ ...origin, threadTs: "1.2" }, "approve", "", { channelId: "C1", ts: "1.2" });
  assert.match(JSON.stringify(form), /\/deploy unfreeze fz-4k7m/);
});

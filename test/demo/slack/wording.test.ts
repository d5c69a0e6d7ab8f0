// Tests which slips the local Slack finds in the app's own words.

import assert from "node:assert/strict";
import { test } from "node:test";
import { findBadWording } from "../../../demo/slack/check/wording.ts";
import { startLocalSlack } from "../../../demo/slack/start.ts";
import { code, message, type Part, person, time } from "../../../src/core/messages/message.ts";
import { renderParts } from "../../../src/integrations/slack/render/blocks.ts";
import { sanitizeMessage } from "../../../src/integrations/slack/sanitize.ts";
import { messageText } from "../../support/chat.ts";

const line = (...text: Extract<Part, { kind: "text" }>["text"]): Part => ({ kind: "text", text });
const rendered = (parts: readonly Part[]) => ({
  text: "",
  blocks: renderParts(parts, "message").map((one) => ({ ...one })),
});
const slipsIn = (...parts: readonly Part[]) =>
  findBadWording(rendered(parts), (word) => word === "U0FINN001").map((slip) => slip.split(":")[0]);

const slips = [
  ["Ask @U0FINN001.", "a raw id"],
  ["One\\ntwo", "a literal \\n"],
  ["It has ended..", "a doubled full stop"],
  ["It took undefined seconds.", "undefined"],
] as const;

test("a command in small print may have a literal \\n", () => {
  assert.deepEqual(slipsIn({ kind: "small", text: ['/ops get pods --output "jsonpath={\\n}"'] }), []);
});

for (const [text, slip] of slips) {
  test(`${slip} counts in the app's words, and not in what it quotes`, () => {
    assert.deepEqual(slipsIn(line(text), { kind: "small", text: [text] }), [slip]);
    assert.deepEqual(slipsIn({ kind: "details", title: "More", parts: [line(text)] }), [slip]);
    assert.deepEqual(slipsIn(line(`“${text}”`, code(text)), { kind: "quote", text }, { kind: "code", text }), []);
  });
}

test("a mention, an example of an id, a range and an ellipsis are no slips", () => {
  assert.deepEqual(slipsIn(line(person("U0FINN001"), " U024BE7LH 1..5 ../a wait... now")), []);
});

const noon = Date.UTC(2027, 0, 8, 12);

test("a written time beside one in the reader's zone is a slip, which the bot never sends", () => {
  const parts: Part[] = [{ kind: "heading", text: "Daily at 03:00 Europe/Berlin" }, line("Open until ", time(noon))];
  assert.deepEqual(slipsIn(...parts), ["times in two zones"]);

  const sent = sanitizeMessage(message("", parts)).parts;
  assert.deepEqual(slipsIn(...sent), []);
  assert.match(messageText(rendered(sent)), /2027-01-08 13:00 Europe\/Berlin/);
});

test("a time in a log leaves the others in the reader's zone", () => {
  const parts: Part[] = [{ kind: "code", text: "11:00 UTC panic" }, line("Since ", time(noon))];
  assert.deepEqual(sanitizeMessage(message("", parts)).parts, parts);
});

test("a slip in a post is a violation", async (t) => {
  const slack = await startLocalSlack({ port: 0 });
  t.after(() => slack.stop());

  const answer = await fetch(`${slack.apiUrl}chat.postMessage`, {
    method: "POST",
    headers: { authorization: `Bearer ${slack.botToken}`, "content-type": "application/json; charset=utf-8" },
    body: JSON.stringify({ channel: "#general", text: "Go on in #C0PAYMENT" }),
  });

  assert.equal((await answer.json()).ok, true);
  assert.deepEqual(
    slack.violations().map(({ code }) => code),
    ["bad_wording"],
  );
});

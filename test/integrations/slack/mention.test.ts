// Tests which mention addresses the bot, what may stand before it, and which code blocks may be incomplete.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeMessage } from "../../../src/integrations/slack/receive/decode-event.ts";
import type { SlackWorkspace } from "../../../src/integrations/slack/workspace.ts";

const home = { teamId: "T1", enterpriseId: null, botUserId: "UBOT", botId: "B1" } as SlackWorkspace;
const fence = "```";
const places = [{}, { thread_ts: "1.0" }, { channel_type: "im" }, { subtype: "thread_broadcast", thread_ts: "1.0" }];

function decoded(text: string, more = {}) {
  const incoming = decodeMessage({ user: "U1", channel: "C1", ts: "2.0", text, ...more }, home);
  return incoming.kind === "message" ? incoming : null;
}

const richText = (...elements) => ({ blocks: [{ type: "rich_text", elements }] });
const words = (text: string) => ({ type: "text", text });
const bot = { type: "user", user_id: "UBOT" };
const section = (...elements) => ({ type: "rich_text_section", elements });

test("a mention leads after greetings, other mentions and friendly emoji", () => {
  const starts = [
    "",
    "Hey",
    "good morning, team!",
    "<@U2> <!subteam^S1|@sre> <!here>:",
    ":wave::skin-tone-3: hi all -",
  ];
  for (const start of [...starts, "👋🏽", "ok, please\n", "<@U2> &amp;"])
    for (const place of places) {
      const message = decoded(`${start} <@UBOT> restart cart`, place);
      assert.deepEqual([message?.text, message?.origin.preface], ["restart cart", undefined], start);
    }
});

test("anything else before a mention is its preface", () => {
  const starts = [
    "in eu,",
    "hi, at noon",
    "all",
    "evening:",
    "bitte nicht",
    "不要",
    "hola",
    "<#C2|staging>",
    "?",
    "~",
    "`",
  ];
  for (const start of [...starts, ":no_entry:", "🚫", "1.", '"', "<https://a.example>", "&gt; it is down\n"])
    for (const place of places)
      assert.equal(decoded(`${start} <@UBOT> restart cart`, place)?.origin.preface?.text, start.trim(), start);
  assert.equal(decoded(`${fence}kind: Pod${fence}\n<@UBOT> apply`)?.origin.preface?.text, "");
});

test("a mention in a quote or a code block is no command", () => {
  const texts = [
    "&gt; <@UBOT> halt",
    "she wrote\n&gt; then <@UBOT> status",
    "&gt;&gt;&gt; steps\n<@UBOT> restart cart",
    `${fence}<@UBOT> halt${fence}`,
    `see ${fence}\n<@UBOT> restart cart`,
  ];
  for (const text of texts) for (const place of places) assert.equal(decoded(text, place), null, text);
});

test("a quoted mention hides neither a later one nor the command whose text it is", () => {
  assert.equal(decoded("&gt; <@UBOT> restart cart\n<@UBOT> status")?.text, "status");
  assert.equal(decoded(`apply\n${fence}a: <@UBOT> halt\nb: c${fence}`, { channel_type: "im" })?.text, "apply");
});

test("rich text counts where the plain text does not show a quote, a code block or other words", () => {
  const text = "<@UBOT> restart cart";
  const command = [bot, words(" restart cart")];
  const list = { type: "rich_text_list", elements: [section(...command)] };
  for (const type of ["rich_text_quote", "rich_text_preformatted"])
    assert.equal(decoded(text, richText({ type, elements: command })), null, type);
  assert.equal(decoded(text, richText({ ...list, border: 1 })), null);

  assert.equal(decoded(text, richText(list))?.origin.preface?.text, "•");
  assert.equal(decoded(text, richText(section(words("later "), ...command)))?.origin.preface?.text, "later");
  const greeted = section({ type: "emoji", name: "wave" }, { type: "broadcast", range: "here" }, ...command);
  assert.deepEqual(Object.keys(decoded(text, richText(greeted))?.origin ?? {}).includes("preface"), false);
});

test("a code block may be incomplete if it never closes, or ends a message where Slack splits one", () => {
  const cutOf = (body: string, more = {}) => decoded(`<@UBOT> apply\n${body}`, more)?.cutBlock;
  const block = (length: number) => `${fence}${"a: b\n".repeat(length / 5)}${fence}`;
  assert.equal(cutOf(`${fence}a: b`), "open");
  assert.equal(cutOf(`${block(10)} and ${fence}a: b`), "open");
  assert.equal(cutOf(block(3_900)), "at-limit");

  for (const body of [block(3_000), block(6_000), `${block(3_900)} because of a sale`, `because '${fence}' is odd`])
    assert.equal(cutOf(body), undefined);
  const withBackticks = richText({ type: "rich_text_preformatted", elements: [words(`a: b${fence}c`)] });
  assert.equal(cutOf(`${fence}a: b${fence}c${fence}`, withBackticks), undefined);
});

// Tests that the bot recognizes its posts after Slack rewrites their emoji, and notices changed text.
import assert from "node:assert/strict";
import { test } from "node:test";
import { blocksWithShortcodes } from "../../../demo/slack/shortcodes.ts";
import { makeOwnPosts } from "../../../src/integrations/slack/own-posts.ts";
import { comparableText } from "../../../src/integrations/slack/receive/comparable-text.ts";
import { renderParts } from "../../../src/integrations/slack/render/blocks.ts";
import { icons } from "../../../src/integrations/slack/render/icons.ts";

const blocksOf = (text: string) =>
  renderParts(
    [
      { kind: "heading", text },
      { kind: "small", text: [text] },
    ],
    "message",
  );

function isOurs(sent, returned) {
  const posts = makeOwnPosts(1, Date);
  posts.wrote("C1", "1.1", sent, "final");
  return posts.isOurs("C1", "1.1", comparableText({ blocks: returned }));
}

const emoji = [...Object.values(icons), "ℹ", "™", "©️", "‼️", "〰️", "Ⓜ️", "1️⃣", "7⃣", "#️⃣", "🇩🇪", "👍🏽", "👩‍💻"];
const places = ["E Scale cart", "at 12:30E", "Ecart:v2", "aEbEc", "EE", "key:E:value:", ":smile:E"];

test("Guarantee (slack): The bot treats changed words in its messages as tampering, but not emoji that Slack rewrites", () => {
  for (const one of emoji)
    for (const place of places) {
      const text = `${place.replaceAll("E", one)} to 3`;
      const returned = blocksWithShortcodes(blocksOf(text));
      assert.notDeepEqual(returned, blocksOf(text), text);
      assert.equal(isOurs(blocksOf(text), returned), true, text);
      assert.equal(isOurs(blocksOf(text), blocksWithShortcodes(blocksOf(text.replace(/3$/, "30")))), false, text);
    }
});

test("rich text that comes back split at an emoji, and an escaped entity, are still the bot's own", () => {
  const rich = (...elements) => [{ type: "rich_text", elements: [{ type: "rich_text_section", elements }] }];
  const text = (words: string) => ({ type: "text", text: words });
  const split = rich(text("step "), { type: "emoji", name: "two" }, text(" is done"));
  assert.equal(isOurs(rich(text("step 2️⃣ is done")), split), true);
  assert.equal(isOurs(rich(text("step 2 is done")), split), false);
  assert.equal(isOurs(blocksOf("R&amp;D <b>"), blocksOf("R&amp;amp;D &lt;b&gt;")), true);
});

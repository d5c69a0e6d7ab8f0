// Tests how details, steps, lists and overflow menus are drawn, judged by the local Slack's rules.
import assert from "node:assert/strict";
import { test } from "node:test";
import { pressablesOf } from "../../../demo/slack/block-ids.ts";
import { checkBlocks as judge } from "../../../demo/slack/check/blocks.ts";
import type { Obj } from "../../../demo/slack/records.ts";
import { mapMessage } from "../../../src/core/messages/map-message.ts";
import { type Button, message, type Piece } from "../../../src/core/messages/message.ts";
import { messageLines } from "../../../src/features/agents/mcp/render.ts";
import { makeOwnPosts } from "../../../src/integrations/slack/own-posts.ts";
import { comparableText } from "../../../src/integrations/slack/receive/comparable-text.ts";
import { checkBlocks } from "../../../src/integrations/slack/render/check.ts";
import { parsePress } from "../../../src/integrations/slack/render/controls.ts";
import { fit, messageBudget } from "../../../src/integrations/slack/render/fit.ts";
import { type BlockContainer, olderBlocks } from "../../../src/integrations/slack/render/older-blocks.ts";
import { foldedText, messageText, openText } from "../../support/chat.ts";
import { details, facts, list, newerTypes, steps, withNewerPieces } from "../../support/newer-pieces.ts";

const asJson = (blocks: unknown): Obj[] => JSON.parse(JSON.stringify(blocks));

/** Both forms must pass the bot's own check and the local Slack's. */
function drawn(parts: typeof withNewerPieces.parts, place: BlockContainer = "message") {
  const fitted = fit(message("A message", parts), { ...messageBudget, place });
  const older = olderBlocks(fitted.blocks, place);
  for (const form of [fitted.blocks, older])
    assert.deepEqual([...checkBlocks(form, "message"), ...judge(asJson(form), place, "")], []);
  const blocks = asJson(fitted.blocks);
  const types = blocks.map(({ type }) => String(type)).filter((type) => newerTypes.includes(type));
  return { ...fitted, blocks, older: asJson(older), types };
}

test("each surface gets the newer blocks that Slack documents for it, and all the text", () => {
  const expected = { message: newerTypes, home: ["container", "data_table"], modal: [] };
  for (const place of ["message", "home", "modal"] as const) {
    const { types, blocks, older } = drawn(withNewerPieces.parts, place);
    assert.deepEqual(types, expected[place]);
    for (const fact of facts)
      for (const form of [blocks, older]) assert.ok(messageText({ text: "", blocks: form }).includes(fact), fact);
  }
  const shown = drawn([details]);
  assert.equal(openText(shown), "Evidence");
  assert.match(foldedText(shown), /OOMKilled/);
});

test("a skipped step is not marked as done, and numbers and ages sort by size", () => {
  const { blocks } = drawn([steps, list]);
  assert.match(openText({ blocks }), /✓ grow: Scaled.*\n✗ load.*\n● undo grow\n○ clean\n○ Skipped: report/);
  assert.deepEqual((blocks[1]?.rows as unknown[] | undefined)?.at(-1), [
    { type: "raw_text", text: "checkout-11" },
    { type: "raw_number", value: 11, text: "11" },
    { type: "raw_number", value: 1_800, text: "30m" },
  ]);
});

test("what is empty, nested, repeated or over a block's limit stays within Slack's rules and loses nothing", () => {
  const small = (index: number): Piece => ({ kind: "small", text: [`note ${index}`] });
  const title = `${"long ".repeat(40)}end`;
  const many = Array.from({ length: 51 }, (_, index) => ({ label: `step ${index}`, status: "done" as const }));
  const shown = drawn([
    { kind: "details", title: "Empty", parts: [] },
    { kind: "details", title, parts: [...Array.from({ length: 12 }, (_, index) => small(index)), details, steps] },
    { kind: "steps", title: "", steps: many },
    { kind: "table", caption: "Nothing", columns: ["A"], rows: [] },
    steps,
    steps,
    details,
  ]);
  assert.deepEqual(shown.types, ["container", "container", "plan", "container"]);
  for (const text of [title, "note 11", "OOMKilled", "step 50"]) assert.ok(messageText(shown).includes(text), text);
  assert.doesNotMatch(messageText(shown), /Empty/);
  assert.deepEqual(drawn([list, list]).types, ["data_table"]);
});

test("folded text that is too long goes into a file, and the rest stays folded", () => {
  const text = Array.from({ length: 2_000 }, (_, index) => `line ${index}`).join("\n");
  const shown = drawn([{ kind: "details", title: "Diff", parts: [{ kind: "code", text }] }]);
  assert.deepEqual([shown.whole, shown.attachments.map((file) => file.text)], [true, [text]]);
  assert.match(foldedText(shown), /line 0[\s\S]*The full text is in the file/);
});

test("Guarantee (approvals): A request too long for Slack offers no approval, also not folded away or in a menu", () => {
  const approve: Button = { action: "open-approve", label: "Approve", value: "r-0000001:1" };
  const risk: Piece = { kind: "text", icon: "high", text: ["a risk ".repeat(100)] };
  const row: Piece = { kind: "buttons", buttons: [approve], more: [approve] };
  const shown = drawn([row, { kind: "details", title: "Risks", parts: [row, ...Array(40).fill(risk)] }]);
  assert.deepEqual([shown.whole, pressablesOf(shown.blocks)], [false, []]);
});

test("entries of a menu keep their route and value, however many or long they are", () => {
  const values = ["a:b", "x".repeat(200), "1", "2", "3", "4", "5"];
  const more = [...values, "1"].map((value): Button => ({ action: "run-command", label: "Go", value }));
  const { blocks } = drawn([{ kind: "buttons", buttons: [], more }]);
  const presses = pressablesOf(blocks).map(({ actionId, value }) => parsePress(actionId, value));
  assert.deepEqual(
    presses.map((press) => `${press?.action} ${press?.value}`).sort(),
    values.map((value) => `run-command ${value}`).sort(),
  );
  assert.equal(parsePress("cs:more:0:0", "no route"), null);
});

test("Guarantee (secrets): Redaction reaches folded details, steps, captions and the entries of menus", () => {
  const hidden = JSON.stringify(mapMessage(withNewerPieces, () => "hidden"));
  for (const text of [...facts, "Steps", "grow", "Pods in shop", "Cancel it", "r-0000001"])
    assert.ok(!hidden.includes(text), text);
});

test("agents read what is folded, and the status of each step", () => {
  assert.match(messageLines(withNewerPieces).join("\n"), /OOMKilled[\s\S]*\[failed\] load[\s\S]*\[skipped\] report/);
});

test("a post counts as the bot's own in both forms, and not with another title of a step", () => {
  const { blocks } = fit(withNewerPieces, messageBudget);
  const posts = makeOwnPosts(1, Date);
  posts.wrote("C1", "1", blocks, "final");
  const isOurs = (json: string) => posts.isOurs("C1", "1", comparableText({ blocks: JSON.parse(json) }));
  assert.equal(isOurs(JSON.stringify(blocks)), true);
  assert.equal(isOurs(JSON.stringify(olderBlocks(blocks, "message"))), true);
  assert.equal(isOurs(JSON.stringify(blocks).replace("undo grow", "approved")), false);
});

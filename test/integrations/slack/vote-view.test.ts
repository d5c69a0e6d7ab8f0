// Tests that an approval form shows its whole content within Slack's limits, with the vote on the last page only.

import assert from "node:assert/strict";
import { test } from "node:test";
import { message } from "../../../src/core/messages/message.ts";
import { paginate } from "../../../src/core/messages/pages.ts";
import { checkView } from "../../../src/integrations/slack/render/check.ts";
import { voteView } from "../../../src/integrations/slack/render/vote-view.ts";

function pagesOf(text: string) {
  const vote = { request: "r-0000001", version: 1, choice: "approve", token: "the-token" } as const;
  const body = {
    ...message("Approve", [{ kind: "text", text: ["Apply"] }]),
    pages: paginate([{ kind: "code", text }]),
  };
  const form = { ...vote, body, votesOnLastPage: true, reason: "optional", reasonHint: "" } as const;
  const memo = { ...vote, kind: "vote", channelId: "C1", threadTs: null, cardTs: "1.1" } as const;
  const pages = [];
  while (pages.at(-1)?.callback_id !== "cs-vote") pages.push(voteView(form, { ...memo, page: pages.length }));
  return pages;
}

const codeIn = (pages): string[] =>
  pages
    .flatMap(({ blocks }) => blocks.flatMap(({ elements = [] }) => elements))
    .flatMap(({ type, elements }) => (type === "rich_text_preformatted" ? [elements[0].text] : []));

for (const [name, text, between] of [
  ["many lines", Array.from({ length: 9_000 }, (_, line) => `+  "key-${line}": "値"`).join("\n"), "\n"],
  ["one endless line", `x${"😀".repeat(60_000)}`, ""],
])
  test(`a diff of ${name} is shown whole, and only the last page can vote`, () => {
    const pages = pagesOf(text);
    assert.ok(pages.length > 3);
    assert.equal(codeIn(pages).join(between), text);
    assert.ok(codeIn(pages).every((chunk) => chunk.isWellFormed()));
    assert.deepEqual(pages.flatMap(checkView), []);
    const voting = pages.filter(({ private_metadata }) => private_metadata.includes("the-token"));
    assert.deepEqual(voting, pages.slice(-1));
  });

test("the largest pages fit Slack, although every character is escaped", () => {
  const pages = pagesOf("\uE000".repeat(610_000));
  assert.equal(codeIn(pages).join("").length, 6 * 610_000);
  assert.deepEqual(pages.flatMap(checkView), []);
});

// Tests how the pages of Kubernetes lists and of Slack's answers are followed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { refuse } from "../../src/core/refusal.ts";
import { listPages } from "../../src/integrations/kubernetes/pages.ts";
import { allItems, cursorPages } from "../../src/integrations/slack/pages.ts";

function serving<Page>(pages: readonly Page[]) {
  const asked: object[] = [];
  const read = async (paging: object) => pages[asked.push(paging) - 1] ?? assert.fail("it read past the last page");
  return { asked, read };
}

const kubernetes = ["a", "b", ""].map((token) => ({ metadata: { continue: token } }));
const slack = [[1], [], [2, 3]].map((members, index) => ({
  members,
  response_metadata: { next_cursor: ["a", "b", ""][index] ?? "" },
}));

test("a Kubernetes list is read to its last page, each with the token of the one before", async () => {
  const { asked, read } = serving(kubernetes);
  assert.deepEqual(await Array.fromAsync(listPages(read)), kubernetes);
  assert.deepEqual(asked, [{}, { continue: "a" }, { continue: "b" }]);
});

test("a refusal ends a Kubernetes list, and reaches the caller", async () => {
  const pages = [...kubernetes.slice(0, 1), refuse("cluster-unreachable", "No answer.", "Try again.")];
  assert.deepEqual(await Array.fromAsync(listPages(serving(pages).read)), pages);
});

test("Slack's items are read from all pages, past an empty one", async () => {
  const { asked, read } = serving(slack);
  assert.deepEqual(await allItems("members", read), [1, 2, 3]);
  assert.deepEqual(asked, [{ limit: 999 }, { limit: 999, cursor: "a" }, { limit: 999, cursor: "b" }]);
});

test("no page is read beyond the limit, or after the caller has left", async () => {
  for (const [follow, pages] of [
    [listPages, kubernetes],
    [cursorPages, slack],
  ] as const) {
    const [limited, left] = [serving<(typeof pages)[number]>(pages), serving<(typeof pages)[number]>(pages)];
    assert.equal((await Array.fromAsync(follow(limited.read, 2))).length, 2);
    for await (const _ of follow(left.read)) break;
    assert.deepEqual([limited.asked.length, left.asked.length], [2, 1]);
  }
});

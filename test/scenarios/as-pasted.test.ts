// Tests commands that are pasted with surrounding text, put in a code block, or corrected by editing.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idOf, messageText, oneApproval } from "../support/chat.ts";
import { ana, startTestEnv } from "../support/test-env.ts";

test("a pasted or corrected command is understood; an edit is answered once, and no change is asked for twice", async (t) => {
  const testEnv = await startTestEnv(t, { config: oneApproval });
  const { slack } = testEnv;
  await testEnv.startBot();
  const answerTo = async (said: () => Promise<{ readonly ts?: string }>) => {
    const before = slack.ephemerals(ana).length;
    const { ts = "" } = await said();
    const answer = await slack.waitUntil(() => slack.ephemerals(ana)[before], "an answer", 20_000);
    return { ts, says: messageText(answer) };
  };
  const say = (text: string) => answerTo(() => slack.as(ana).say("#general", `@countersign ${text}`));
  const edit = (ts: string, text: string) =>
    answerTo(async () => {
      await slack.as(ana).edit("#general", ts, `<@${slack.botUser}> ${text}`);
      return { ts };
    });
  const pods = /^\d+ pods on production in data/;
  for (const text of ["```get pods -n data```", "```\n$ kubectl get pods \\\n  -n data\n```", "/ops get pods -n data"])
    assert.match((await say(text)).says, pods, text);

  // The count of cards below shows that neither was requested.
  const manifest = "```\napiVersion: v1\nkind: ConfigMap\nmetadata: { name: flags, namespace: shop }\n```";
  for (const text of [`apply ${manifest} --dry-run`, `apply because it is new\n${manifest}\n--dry-run`])
    assert.match((await say(text)).says, /dry run/i, text);

  const typo = await say("got pdos -n data");
  assert.match(typo.says, /I didn't understand that\./);
  assert.match((await edit(typo.ts, "get pods -n data")).says, pods);

  const wrong = await say("restrt shop/cart because it leaks");
  const asked = await edit(wrong.ts, "restart shop/cart because it leaks");
  assert.match(asked.says, /Restart cart in shop/);
  const again = await edit(wrong.ts, "restart shop/search because it leaks");
  const [, id = ""] =
    /Before your edit, this message requested (r-\w+), which is waiting for approval/.exec(again.says) ?? [];
  assert.ok(again.says.includes(`/ops cancel ${id}`), again.says);

  await say(`cancel ${id}`);
  const over = await edit(wrong.ts, "restart shop/search because it is slow");
  assert.match(over.says, /already handled as it was before your edit/);
  await testEnv.idle();
  const cards = slack.messages("#platform-approvals").filter((one) => one.threadTs === undefined);
  assert.deepEqual(cards.map(idOf), [id]);
});

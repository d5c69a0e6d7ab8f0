// Tests the data that the demo of 3b64685 saved, on any kind of store.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Message } from "../../demo/slack/records.ts";
import { approve, sendCommand, waitForCardText } from "../support/chat.ts";
import { errorsOf } from "../support/scenario-steps.ts";
import { ana, ben, chloe, finn } from "../support/test-env.ts";
import type { SavedDemo } from "./saved-demo.ts";

const grantEndsAt = Date.parse("2026-12-19T00:26:09Z");

/** As that program showed them. */
const requests = {
  "r-wmdjf2t": /Grant ana read-logs in data on production for 10m \(done\)/,
  "r-yh649es": /Delete ConfigMap checkout-settings in shop on production \(done\)/,
  "r-n45vtm3": /Grant ana read-logs in data on production for 1m \(done\)/,
  "r-77j598q": /Roll back checkout in shop on production from revision 42 to 41.* \(done\)/,
  "r-mnaprek":
    /Restart payments in shop on production \(pending\).*Still needed.*2 approvals from payments-leads or platform/s,
  "r-m0avxhs": /Scale search .* from 2 to 5 replicas \(pending\).*U0BEN0001.* approved.*Still needed: 1 approval from/s,
  "r-gvnv4e9": /Grant ana read-logs in data on production for 55m \(done\)/,
  "r-1das3w7": /Freeze production\/data \(fz-7zp0\) \(done\)/,
};

export function story3b64685(opened: () => SavedDemo): void {
  test("the log of then verifies, to its last record and with every checkpoint", async () => {
    const demo = opened();
    assert.match(
      await sendCommand(demo, ana, "audit verify"),
      /10[5-9] entries are intact, and 6 signed checkpoints cover/,
    );
  });

  test("every request, grant, freeze and link shows", async () => {
    const demo = opened();
    for (const [id, says] of Object.entries(requests))
      assert.match(await sendCommand(demo, ana, `request ${id}`), says);
    assert.match(
      await sendCommand(demo, ana, "grants"),
      /r-gvnv4e9.*read-logs in data on production.*2026-12-19 00:26 UTC/s,
    );
    assert.match(
      await sendCommand(demo, ana, "freezes"),
      /fz-7zp0.*production\/data.*2027-01-17.*U0FINN001.*migration/s,
    );
    assert.match(await sendCommand(demo, ana, "whoami"), /acme-1001.*Acme sign-in/s);
    assert.match(await sendCommand(demo, finn, "whoami"), /acme-1006.*Acme sign-in/s);
    assert.match(await sendCommand(demo, ben, "whoami"), /not linked|not signed in|type login/i);
  });

  test("a request runs with the vote that it had and the one that it lacked", async () => {
    const demo = opened();
    await runs(demo, "r-m0avxhs", [chloe]);
    const search = demo.cluster.objects.get({ kind: "Deployment", namespace: "shop", name: "search" });
    assert.equal((search as { readonly spec?: { readonly replicas?: number } }).spec?.replicas, 5);
  });

  test("a request that nobody had approved waits for both", async () => {
    const demo = opened();
    await runs(demo, "r-mnaprek", [ben, finn]);
  });

  test("the grant that was active ends at its time", async () => {
    const demo = opened();
    const bindings = () =>
      demo.cluster.objects.list("RoleBinding", "data").filter((one) => /r-gvnv4e9/.test(JSON.stringify(one)));
    assert.equal(bindings().length, 1);
    demo.clock.jump(grantEndsAt - demo.clock.now());
    await demo.slack.waitUntil(() => (bindings().length === 0 ? true : undefined), "the end of the grant", 60_000);
    // The binding goes first, its end is written after it.
    const waitLimit = performance.now() + 30_000;
    while (/r-gvnv4e9/.test(await sendCommand(demo, ana, "temp")))
      assert.ok(performance.now() < waitLimit, "the grant still shows");
    assert.match(await sendCommand(demo, ana, "audit verify"), /entries are intact/);
    assert.deepEqual(errorsOf(demo), []);
  });
}

const done = /is done and verified/;
export const replaced = /version \d+ is replaced/;

/**
 * With the votes of these people it is carried out. Where a rule was mended since, so that it would do or risk something else, its
 * card says what, and the same people with those of before approve the new one.
 */
async function runs(demo: SavedDemo, id: string, voters: readonly string[]): Promise<void> {
  const first = await newestCard(demo, id);
  for (const voter of voters) await approve(demo, voter, first);
  const says = await waitForCardText(demo, first, new RegExp(`${done.source}|${replaced.source}`));
  if (done.test(says)) return;
  assertNamed(says);
  const anew = await newestCard(demo, id);
  for (const voter of new Set([ben, ...voters])) await approve(demo, voter, anew);
  await waitForCardText(demo, anew, done);
}

/** What is different stands there in words, not only that something is. */
export function assertNamed(card: string, difference = /./): void {
  assert.match(card, difference);
  assert.match(card, /The plan changed, so votes on this card no longer count/);
  assert.doesNotMatch(card, /the exact calls changed/);
}

export function newestCard(demo: SavedDemo, id: string): Promise<Message> {
  // A release may have posted it, in its own words.
  const waits = ({ text }: Message): boolean => text.includes(id) && text.includes(" waits ");
  const cards = () => demo.slack.messages("#platform-approvals").filter((one) => one.threadTs === undefined);
  return demo.slack.waitUntil(() => cards().findLast(waits), `a card of ${id}`, 30_000);
}

// Tests orders that follow a remark, and words that mean something else beside others.
import assert from "node:assert/strict";
import { test } from "node:test";
import { answerTo } from "./known.ts";

function assertOffers(rows: Record<string, string>): void {
  const found = Object.keys(rows).map((text) => [text, answerTo(text).commands.join("; ")]);
  assert.deepEqual(Object.fromEntries(found), rows);
}

function assertNoChange(phrases: readonly string[]): void {
  const change =
    /(?:^|; )(?:restart|rollback|scale|drain|cordon|uncordon|set|silence|delegate|delete|unhalt|confirm|workflow rerun)\b/;
  const found = phrases.map((text) => [text, answerTo(text).commands.join("; ")]);
  assert.deepEqual(
    found.filter(([, offer]) => change.test(offer)),
    [],
  );
}

test("an order is found in its own clause, although a remark has some of its words", () => {
  assertOffers({
    "worker-7 is back from repair, put it back in the pool": "uncordon worker-7",
    "no need to restart billing, roll it back instead": "rollback billing",
  });
});

test("an order takes its subject from the remark before it", () => {
  assertOffers({
    "CI run 102 is flaky, rerun it": "workflow rerun 102",
    "we know about DiskFilling, mute it for 2 hours": "silence alertname=DiskFilling for 2h",
    "I'm away for a week, @U024BE7LH covers my approvals": "delegate @U024BE7LH for 7d",
    "I was off for a week, @U024BE7LH covers my approvals": "delegate @U024BE7LH",
    "I waited for a week, @U024BE7LH covers my approvals": "delegate @U024BE7LH",
    "money/billing is OOMing, double its memory": "set resources money/billing --limits memory=now*2",
  });
  assertOffers({ "worker-7 is fine but worker-8 is bad, drain it": "drain worker-8" });
  assertNoChange([
    "run 102 is green but run 103 failed, rerun it",
    "billing has a lock, remove it",
    "someone pasted the money database secret in a public channel, cycle it asap",
    "the cordon on worker-7 is stale, remove it",
    "don't restart billing in staging, restart ledger",
    "CI run 102 is flaky, don't rerun it",
    "CI run 102 is flaky, I will rerun it",
    "CI run 102 is flaky, should we rerun it?",
  ]);
});

test("a fraction of an hour is read whole", () => {
  assertOffers({
    "I need another quarter of an hour on r-4k7m2qx": "extend r-4k7m2qx for 15m",
    "logs of billing for the last three quarters of an hour": "logs billing --since 45m",
    "logs of billing for the last quarter of an hour": "logs billing --since 15m",
    "logs of billing for the past hour and a half": "logs billing --since 1h30m",
  });
});

test("a statement with further words is no order", () => {
  assertNoChange(["the halt can go on until morning", "r-4k7m2qx can continue to wait"]);
  assert.doesNotMatch(answerTo("I take over from @U024BE7LH as lead").commands.join(), /U024BE7LH/);
});

test("the place in a remark stays, and no unknown word becomes the name of a freeze", () => {
  assert.match(answerTo("billing in staging says OOM, restart it").commands.join(), /--cluster staging/);
  assert.doesNotMatch(answerTo("hold all deploys in us-east-1").commands.join(), /--name/);
});

test("all alerts of a namespace are matched by its label", () => {
  assertOffers({
    "mute all alerts in money for 1h": "silence namespace=money for 1h",
    "mute all alerts in money in eu-1 for 1h": "silence namespace=money for 1h --cluster eu-1",
    "mute DiskFilling in staging for 1h": "silence alertname=DiskFilling for 1h --cluster staging",
  });
});

test("an order that ends a hold may mean the healthy name", () => {
  assertOffers({ "worker-7 is fine again but worker-8 is bad, uncordon it": "uncordon worker-7" });
});

test("a purpose after “drop” is no value", () => {
  assertOffers({ "drop LOG_LEVEL on billing to error": "set env billing LOG_LEVEL=error" });
  assert.doesNotMatch(answerTo("drop OLD_FLAG from billing to test").commands.join(), /OLD_FLAG=/);
});

test("a severity after “to” opens no new incident", () => {
  assertOffers({ "raise the incident to P0": "incident severity P0" });
});

test("a value that a setting should have is a wish, and a judgement of it is none", () => {
  assertOffers({ "LOG_LEVEL of billing should be warn": "set env billing LOG_LEVEL=warn" });
  assertNoChange(["LOG_LEVEL of billing should be fine", "LOG_LEVEL of billing must be missing"]);
});

test("a verb that asks for an answer, or is only talked about, is no order", () => {
  assertNoChange([
    "billing is not running, kindly check and revert",
    "what's the difference between cordon and drain",
    "hypothetically, if I wanted to drain worker-7, whose ok would I need",
  ]);
});

test("“it's 3am” puts nothing off", () => {
  assertOffers({ "it's 3am and billing hangs, restart billing": "restart billing" });
});

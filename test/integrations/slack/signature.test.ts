// Tests the check of Slack's signature, also against Bolt's own check.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { test } from "node:test";
import { isValidSlackRequest } from "@slack/bolt";
import fc from "fast-check";
import { signatureCheck } from "../../../src/integrations/slack/signature.ts";

const secret = "8f742231b10e8888abcd99yyyzzz85a5";
const timestamp = 1_531_420_618;
const sign = (key: string, body: string, at = timestamp) =>
  `v0=${createHmac("sha256", key).update(`v0:${at}:${body}`).digest("hex")}`;
const isSigned = (signature, body: string, key = secret) =>
  signatureCheck(key)(
    { "x-slack-request-timestamp": String(timestamp), "x-slack-signature": signature },
    Buffer.from(body),
  );

test("it agrees with Bolt on honest requests, and on another secret, body or timestamp", () => {
  const text = fc.string({ unit: "grapheme" });
  fc.assert(
    fc.property(text, text, fc.nat(3), (body, more, way) => {
      const signature = [
        sign(secret, body),
        sign(secret + more, body),
        sign(secret, body + more),
        sign(secret, body, timestamp + 1),
      ][way];
      const headers = { "x-slack-signature": signature, "x-slack-request-timestamp": timestamp };
      const byBolt = isValidSlackRequest({ signingSecret: secret, body, headers, nowMilliseconds: timestamp * 1_000 });
      assert.equal(isSigned(signature, body), byBolt);
      if (way === 0) assert.equal(byBolt, true);
    }),
  );
});

test("a signature has one spelling, since replays are found by it", () => {
  const good = sign(secret, "a=b");
  assert.equal(isSigned(good, "a=b"), true);
  const others = [
    `v0=${good.slice(3).toUpperCase()}`,
    `${good}=x`,
    `${good}\n`,
    `${good}00`,
    good.slice(0, -2),
    good.replace("v0", "v1"),
    [good],
    "v0=",
    undefined,
  ];
  for (const other of others) assert.equal(isSigned(other, "a=b"), false, String(other));
});

test("nothing is signed without a timestamp, or with an empty secret", () => {
  assert.equal(
    signatureCheck(secret)({ "x-slack-signature": sign(secret, "a=b", undefined) }, Buffer.from("a=b")),
    false,
  );
  assert.equal(isSigned(sign("", "a=b"), "a=b", ""), false);
});

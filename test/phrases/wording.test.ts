// Tests turns of phrase that look like another order, another target or a read.
import assert from "node:assert/strict";
import { test } from "node:test";
import { answerTo } from "./known.ts";

function assertOffers(rows: Record<string, string>): void {
  const found = Object.keys(rows).map((text) => [text, answerTo(text).commands.join("; ")]);
  assert.deepEqual(Object.fromEntries(found), rows);
}

test("a place at the end limits a change, and an unknown one gets no offer", () => {
  assertOffers({
    "restart billing but only in eu-1": "restart billing --cluster eu-1",
    "scale billing to 10 but only in us-east": "",
    "scale billing to 10 and only in us-east": "",
    "scale billing to 10, in us-east": "",
    "restart billing but only in an emergency": "",
  });
});

test("“until” ends a freeze, and the period of a read", () => {
  assertOffers({
    "no more deploys to eu-1 until 6pm": "freeze eu-1 --until 18:00",
    "what was deployed until 6pm": "changes --until 6pm",
  });
});

test("“what would happen if” is a dry run", () => {
  assertOffers({ "what would happen if I drained worker-7?": "drain worker-7 --dry-run" });
});

test("what somebody changed is what they requested", () => {
  assertOffers({
    "what did ben change": "audit --requested-by ben",
    "which changes did ben approve": "audit --approved-by ben",
  });
});

test("a message for somebody else runs no read", () => {
  assertOffers({ "text finn that billing is down": "", "tell me about billing": "describe billing" });
});

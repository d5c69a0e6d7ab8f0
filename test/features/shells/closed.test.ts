// Tests which rules close a pod to shells.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkNotClosed } from "../../../src/features/shells/closed.ts";
import { makeRule } from "../../approvals/make.ts";
import { holder, ShellStage } from "./stage.ts";

const inShop = { verbs: ["exec", "grant"], namespaces: ["shop"] };
const cel = (expression) => ({ ...inShop, if: { expression, zone: "UTC" } });
const hours = [{ kind: "weekly", zone: "UTC", days: [1, 2, 3, 4, 5, 6, 7], fromMinute: 0, untilMinute: 1_440 }];

function isClosedBy(denial, ...otherRules) {
  const at = new ShellStage();
  at.deny(denial);
  at.rules.push(...otherRules);
  return checkNotClosed(at.deps, holder, at.session.stored.pod, "console") !== null;
}

test("a denial of the pod's place closes it", () => {
  assert.equal(isClosedBy(inShop), true);
  assert.equal(isClosedBy(cel('place.namespace == "shop"')), true);
  assert.equal(isClosedBy({ ...inShop, namespaces: ["data"] }), false);
});

test("a denial of commands that names no place leaves shells open", () => {
  assert.equal(isClosedBy({ verbs: ["exec"] }), false);
});

test("a denial about the time, the length or the reason of a request leaves shells open", () => {
  assert.equal(isClosedBy({ ...inShop, hours }), false);
  assert.equal(isClosedBy({ ...inShop, for: { min: "2h" } }), false);
  assert.equal(isClosedBy(cel('reason == ""')), false);
});

test("an exception to a denial counts, also one for certain hours", () => {
  const denial = { ...inShop, verbs: ["exec"], risks: ["free-command"] };
  assert.equal(isClosedBy(denial), true);
  assert.equal(isClosedBy(denial, makeRule("but", { ...denial, hours }, { kind: "allow" }, "closed")), false);
});

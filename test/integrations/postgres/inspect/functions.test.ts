// Tests which functions count as code whose effect can't be seen, and which the planner may call.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isHidden, isSafeToPlan } from "../../../../src/integrations/postgres/inspect/functions.ts";

const flags = { isDefiner: false, isAggregate: false, isBuiltIn: false, isCompiled: false, isInstalled: false };
const ofUser = (volatility, more = {}) => ({ ...flags, name: "discount", volatility, ...more });
const ofExtension = (volatility, more = {}) => ofUser(volatility, { isInstalled: true, isCompiled: true, ...more });
const builtIn = (name, volatility) => ofUser(volatility, { name, isBuiltIn: true, isCompiled: true });

test("a built-in function is hidden code if it reads tables by name, or if a view hides its effect", () => {
  for (const [found, place, expected] of [
    [builtIn("table_to_xml", "s"), "", true],
    [builtIn("pg_terminate_backend", "v"), "view public.report", true],
    [builtIn("nextval", "v"), "view public.report", true],
    [builtIn("nextval", "v"), "", false],
    [builtIn("lower", "i"), "view public.report", false],
  ])
    assert.equal(isHidden(found, { place, login: "write" }), expected, `${found.name} in “${place}”`);
});

test("a write trusts only the harmless functions of an extension, and none of a user", () => {
  for (const [what, found, expected] of [
    ["immutable, in SQL", ofExtension("i", { isCompiled: false }), false],
    ["stable and compiled", ofExtension("s"), false],
    ["volatile and known", ofExtension("v", { name: "uuid_generate_v4" }), false],
    ["stable, in SQL", ofExtension("s", { isCompiled: false }), true],
    ["volatile", ofExtension("v"), true],
    ["with its owner's rights", ofExtension("i", { isDefiner: true }), true],
    ["a user's", ofUser("i"), true],
  ])
    assert.equal(isHidden(found, { place: "", login: "write" }), expected, what);
});

test("a read trusts a user's function unless it is volatile, has its owner's rights or is an aggregate", () => {
  for (const [found, expected] of [
    [ofUser("i"), false],
    [ofUser("s"), false],
    [ofUser("v"), true],
    [ofUser("s", { isDefiner: true }), true],
    [ofUser("i", { isAggregate: true }), true],
  ])
    assert.equal(isHidden(found, { place: "", login: "read" }), expected, JSON.stringify(found));
});

test("before approval, the planner may call only trusted functions that read no data", () => {
  for (const [found, expected] of [
    [builtIn("lower", "i"), true],
    [builtIn("now", "s"), true],
    [builtIn("table_to_xml", "s"), false],
    [ofUser("i"), false],
  ])
    assert.equal(isSafeToPlan(found), expected, found.name);
});

// Tests which values of a submitted form count as the person's changes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readShown } from "../../../src/features/forms/present/read.ts";
import { keepChangedValues } from "../../../src/features/forms/present/submit.ts";
import { refTo, refusedAs } from "../../commands/make.ts";
import { fakeHandling, inputOf, parsedOf, person } from "../../dispatch/fake-handling.ts";

const handling = { ...fakeHandling(), reads: { note: () => undefined } };
const target = "production:shop/deployment/checkout";
const submit = (parsed, values) =>
  keepChangedValues(handling, parsed, { ...inputOf(parsed.action.name, { surface: "form" }), values });

function autoscaleFrom(min, max) {
  const parsed = parsedOf("autoscale");
  const present = {
    ...parsed.action.present,
    read: async () => ({ values: { min: { text: min }, max: { text: max } } }),
  };
  return { ...parsed, action: { ...parsed.action, present } };
}

async function tokenOf({ action }) {
  const shown = await readShown(handling, { person, channelId: "C1", action, object: refTo("Deployment"), given: {} });
  return shown.token;
}

test("a value that the person left as it was is not part of the command", async () => {
  const opened = autoscaleFrom("3", "9");
  const values = await submit(opened, { target, min: "3", max: "12", token: await tokenOf(opened) });
  assert.deepEqual(values, { target, max: "12" });
});

test("a form is refused if somebody has changed its values since it opened", async () => {
  const token = await tokenOf(autoscaleFrom("3", "9"));
  const refusal = await submit(autoscaleFrom("5", "9"), { target, min: "3", max: "12", token });
  assert.match(refusedAs(refusal), /^bad-argument: Somebody has changed these values since the form opened/);
});

test("a verb that shows no present values takes its form as it is, even with a token", async () => {
  assert.deepEqual(await submit(parsedOf("restart"), { target, token: "a.b" }), { target });
});

// Tests the verbs that run at once: one run for each delivery, and whom the policy is asked about.
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { message } from "../../src/core/messages/message.ts";
import { detailOf, isRefusal, refuse } from "../../src/core/refusal.ts";
import { runImmediate } from "../../src/dispatch/handle-own.ts";
import { questionOfImmediate } from "../../src/dispatch/plan/read-question.ts";
import { start } from "../approvals/make.ts";
import { fakeHandling, inputOf, person, resolve } from "./fake-handling.ts";

test("a command that Slack delivers twice runs once, and is answered once", async () => {
  const handling = fakeHandling();
  const run = mock.fn(async () => message("Done.", []));
  const command = await resolve(handling, "incident service checkout", { run });
  assert.equal((await runImmediate(handling, command)).kind, "message");
  assert.deepEqual(await runImmediate(handling, command), { kind: "nothing" });
  assert.equal(run.mock.callCount(), 1);
  await runImmediate(handling, { ...command, input: inputOf(command.input.text, { deliveryKey: "slash:2" }) });
  assert.equal(run.mock.callCount(), 2);
});

test("a service that is not found is read another way only once, since a reading may record a refusal", async () => {
  const handling = fakeHandling();
  const run = async () => refuse("no-such-target", "There is no workload named “Checkout”.", "Type another.");
  const offer = { kind: "refusal", refusal: refuse("no-such-target", "Did you mean checkout?", "") } as const;
  const otherReading = mock.fn(async () => offer);
  const command = await resolve(handling, "incident service Checkout", { run });
  assert.equal(await runImmediate(handling, { ...command, otherReading }), offer);
  assert.equal(otherReading.mock.callCount(), 1);
});

test("the delegate is looked up for the policy, but “me” is not taken for a user id", async () => {
  const handling = fakeHandling();
  const people = { person: async (userId: string) => refuse("not-a-member", `${userId} is unknown.`, "") };
  const questionOf = async (to: string) => {
    const { invoked } = await resolve(handling, `delegate ${to} for 2d because of a holiday`);
    return questionOfImmediate({ ...handling.deps, people }, invoked, { person, now: start, dryRun: false });
  };
  assert.deepEqual(await questionOf("@U0BEN0001"), await people.person("U0BEN0001"));
  assert.ok(!isRefusal(await questionOf("me")));
});

test("a typed word that is no field of a verb's form does not keep the form from opening", async () => {
  const handling = fakeHandling();
  const command = await resolve(handling, "incident service checkout", { form: async () => ({ title: "Service" }) });
  assert.equal((await runImmediate(handling, command)).kind, "form");
});

test("an answer that repeats an announcement is left out only for a sender who sees the channel", async () => {
  const run = async () => ({ ...message("Done.", []), repeats: "C1" });
  const answerTo = async (origin: object) => {
    const handling = fakeHandling();
    const command = await resolve(handling, "incident service checkout", { run });
    return runImmediate(handling, { ...command, input: inputOf(command.input.text, origin) });
  };

  assert.equal((await answerTo({})).kind, "nothing");
  assert.equal((await answerTo({ surface: "form" })).kind, "message");
  assert.equal((await answerTo({ threadTs: "1.1" })).kind, "message");

  const { refusal } = await answerTo({ web: { kind: "cookie" } });
  const confirmed = detailOf(refusal, "proof").demands;
  assert.equal((await answerTo({ web: { kind: "passkey", confirmed } })).kind, "message");
});

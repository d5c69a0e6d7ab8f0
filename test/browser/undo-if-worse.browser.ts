// Browser test on phones: a bad `set image` that was approved with its undo goes back by itself.
import assert from "node:assert/strict";
import { test } from "node:test";
import { DEMO_BROKEN_IMAGES } from "../../demo/cluster/seed/demo.ts";
import { approve, openCard, submitVote } from "./approving.ts";
import { demoOnPhones } from "./phones.ts";
import type { SlackPage } from "./slack-page.ts";

const look = (slackPage: SlackPage, step: string, ...message: (string | RegExp)[]) =>
  slackPage.step(step, () => slackPage.message(...message).evaluate((element) => element.scrollIntoView()));

test("a bad set image undoes itself, and says why", async (t) => {
  const phoneOf = await demoOnPhones(t, "undo-if-worse");
  const [ana, ben, finn] = await Promise.all([
    phoneOf("ana", "payments"),
    phoneOf("ben", "platform-approvals"),
    phoneOf("finn", "platform-approvals"),
  ]);
  await ana.type(`/ops set image shop/search *=${DEMO_BROKEN_IMAGES[0]} --undo-if-worse`);
  const [request = ""] = /r-[0-9a-z]{7}/.exec(await ana.message("Its card is in").innerText()) ?? [];
  await look(ben, "the card", request, "Undo if worse:", "if the rollout fails, pods crash or errors rise");
  await openCard(ben, request);
  await ben.step("the form", () => ben.modal.getByText("Undo if worse:").scrollIntoViewIfNeeded());
  await submitVote(ben);
  await approve(finn, request);
  await look(ana, "the undo", "Done and verified", "Automatic undo", request, "Worse: pods restart");
  await look(ben, "the card afterwards", request, "Undone and verified by");
  assert.equal(await ben.page.getByRole("button", { name: /Undo|Keep the change/ }).count(), 0);
});

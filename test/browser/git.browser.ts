// Browser test on phones: a `set image` becomes a pull request, and its card follows it to the pods.
import { test } from "node:test";
import { imageOf } from "../../demo/git/seed.ts";
import { approve } from "./approving.ts";
import { demoOnPhones } from "./phones.ts";
import type { SlackPage } from "./slack-page.ts";

const look = (slackPage: SlackPage, step: string, ...message: (string | RegExp)[]) =>
  slackPage.step(step, () => slackPage.message(...message).evaluate((element) => element.scrollIntoView()));

test("a new image goes through a pull request, and its card follows it", async (t) => {
  const phoneOf = await demoOnPhones(t, "git");
  const [ana, ben, finn] = await Promise.all([
    phoneOf("ana", "payments"),
    phoneOf("ben", "platform-approvals"),
    phoneOf("finn", "platform-approvals"),
  ]);
  await ana.type(`/ops set image coupons app=${imageOf("coupons", "v1.5.0")}`);
  const [request = ""] = /r-[0-9a-z]{7}/.exec(await ana.message("Its card is in").innerText()) ?? [];
  await look(ben, "the card", request, "Pull request into main of acme/deploy");
  await approve(ben, request);
  await approve(finn, request);
  await look(ben, "the card afterwards", request, "Merged", "Rolled out and healthy");
});

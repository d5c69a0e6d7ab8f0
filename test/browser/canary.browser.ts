// Browser test on phones: the demo's canary fails its check and rolls back while two people watch.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approve } from "./approving.ts";
import { demoOnPhones } from "./phones.ts";
import type { SlackPage } from "./slack-page.ts";

const look = (slackPage: SlackPage, step: string, ...message: (string | RegExp)[]) =>
  slackPage.step(step, () => slackPage.message(...message).evaluate((element) => element.scrollIntoView()));

test("a canary passes its first step, fails the second and goes back by itself", async (t) => {
  const phoneOf = await demoOnPhones(t, "canary");
  const [ana, ben, finn] = await Promise.all([
    phoneOf("ana", "payments"),
    phoneOf("ben", "platform-approvals"),
    phoneOf("finn", "platform-approvals"),
  ]);
  await ana.type("/ops canary storefront/gallery v2 --every 10s");
  const [request] = /r-[0-9a-z]{7}/.exec(await ana.message("Its card is in").innerText());
  await look(ben, "the card", "10% → 25% → 50% → 100%", "at most 1% errors");
  await approve(ben, request);
  await ben.openChannel("payments");
  const both = (step: string, ...message: (string | RegExp)[]) =>
    Promise.all([ana, ben].map((slackPage) => look(slackPage, step, ...message)));
  await Promise.all([
    approve(finn, request),
    both("the first step", "Step 1 of 4", "10/100", "Error rate", "Stop and go back"),
  ]);
  await both("it went back", "Went back at 25%", "The limit is 1%", " 0/100");
  await ben.step("the plot", () =>
    ben.page.getByTestId("messages").locator(".file-image img").scrollIntoViewIfNeeded(),
  );
  assert.equal(await ben.page.getByRole("button", { name: "Stop and go back" }).count(), 0);
  await ana.type("/ops traffic storefront");
  await look(ana, "the weights", "gallery/v1 100%, gallery/v2 0%", "STRICT");
});

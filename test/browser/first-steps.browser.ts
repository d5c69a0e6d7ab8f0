// Browser test on a phone: a newcomer taps through the greeting's first steps, from the alert to the recovery.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { demoGreeting } from "../../demo/greeting.ts";
import { approve } from "./approving.ts";
import { demoOnPhones } from "./phones.ts";

test("the demo's page of docs names the greeting's first steps", () => {
  const page = readFileSync(new URL("../../demo/README.md", import.meta.url), "utf8");
  for (const { text } of demoGreeting) assert.ok(page.includes(`\`${text}\``), text);
});

test("the first steps are alert, cause, fix, approval and recovery", async (t) => {
  const phone = await (await demoOnPhones(t, "first-steps"))("ana", "general");
  const { page } = phone;
  const take = (number: number, ...answer: (string | RegExp)[]) =>
    phone.step(`step ${number}`, async () => {
      await page.getByTestId("first-steps").click();
      await page.getByTestId(`step-${number}`).click();
      await page.getByTestId("greeting").waitFor({ state: "detached" });
      await page.getByTestId("compose").press("Enter");
      return phone.message(...answer).innerText();
    });
  await take(1, "HighErrorRate", "31% of requests fail", "Why?");
  await take(2, "Revision 42 ends with exit code 1", "Roll back to 41");
  const request = /r-[0-9a-z]{7}/.exec(await take(3, "Roll back checkout", /r-[0-9a-z]{7}/))?.[0] ?? "";
  await take(4, "Only visible to you", request, "Review and approve");
  await approve(phone, request);
  await phone.be("finn");
  await phone.openChannel("platform-approvals");
  await approve(phone, request);
  await phone.message("Done and verified").waitFor();
  assert.match(await take(5, "failed requests"), /▁ last 0\.\d+ %\s+High 3[01](\.\d)? %/);
  await phone.message("failed requests", "1 reply").getByTestId("replies").click();
  await phone.step("the plot", () => page.getByTestId("thread-messages").locator(".file-image img").waitFor());
});

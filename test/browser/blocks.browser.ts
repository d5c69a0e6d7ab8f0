// Browser test on a phone: the local Slack's page folds details, sorts and pages a list, and shows steps, menus and prompts.
import assert from "node:assert/strict";
import { test } from "node:test";
import { temporaryDirectory } from "../store/samples.ts";
import { withNewerPieces } from "../support/newer-pieces.ts";
import { fakeSurface, startSlackHarness } from "../support/slack-harness.ts";
import { openChromium } from "./chromium.ts";
import { people, SlackPage } from "./slack-page.ts";

test("a prompt is answered with details, steps, a list and a menu, and each can be used", async (t) => {
  const surface = fakeSurface({
    command: async () => ({ kind: "message", audience: "asker", message: withNewerPieces }),
  });
  const { slack, stop } = await startSlackHarness("http", surface);
  const browser = await openChromium();
  t.after(() => browser.close().finally(stop));
  const page = await browser.newPage({ viewport: { width: 390, height: 844 } });
  const ana = new SlackPage(page, { folder: process.env.PICTURES ?? temporaryDirectory(t), prefix: "blocks" });
  page.setDefaultTimeout(60_000);
  await ana.open(slack.pageUrl, "ana");
  await ana.openDirect();
  const button = (name: string) => page.getByRole("button", { name, exact: true });
  const names = () => page.locator(".block-data_table td:first-child").allInnerTexts();

  await button("What's broken?").click();
  await ana.step("folded", () => page.getByText("Evidence").scrollIntoViewIfNeeded());
  assert.equal(surface.asked.commands[0]?.text, "status");
  assert.equal(await page.getByText("OOMKilled").isVisible(), false);
  await ana.step("unfolded", () => page.getByText("Evidence").click());
  await button("Events").click();
  await ana.message("pressed run-command").waitFor();
  assert.equal(await page.getByText("OOMKilled").isVisible(), true);
  assert.match(await page.locator('.task[data-status="error"]').innerText(), /load\s+The Job ended/);

  assert.equal((await names()).length, 10);
  await button("Next page").click();
  assert.deepEqual(await names(), ["checkout-10", "checkout-11"]);
  await button("Age").click();
  assert.equal((await names())[0], "checkout-6");
  await button("Restarts").click();
  await ana.step("sorted", () => page.getByRole("button", { name: /^Restarts/ }).click());
  assert.deepEqual((await names()).slice(0, 3), ["checkout-11", "checkout-10", "checkout-9"]);

  await ana.step("the menu", () => button("More options").click());
  await page.getByText("Cancel it").click();
  await ana.message("pressed cancel-request").waitFor();
});

test("a tap on a channel counts although a message arrives during it", async (t) => {
  const { slack, stop } = await startSlackHarness("http", fakeSurface({}));
  const browser = await openChromium();
  t.after(() => browser.close().finally(stop));
  const page = await browser.newPage();
  const ana = new SlackPage(page, { folder: temporaryDirectory(t), prefix: "tap" });
  await page.addInitScript(`{
    const { parse } = JSON;
    JSON.parse = (text) => ((window.hasArrived ||= String(text).includes("meanwhile")), parse(text));
  }`);
  await ana.open(slack.pageUrl, "ana");
  await ana.openChannel("general");
  await page.getByTestId("channel-payments").hover();
  await page.mouse.down();
  await slack.as(people.ben).say("#general", "meanwhile");
  await page.waitForFunction("window.hasArrived");
  await page.mouse.up();
  await page.getByTestId("channel-title").filter({ hasText: "payments" }).waitFor();
  await ana.openChannel("general");
  assert.match(await ana.message("meanwhile").innerText(), /meanwhile/);
});

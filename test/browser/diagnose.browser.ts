// Browser test: a newcomer diagnoses checkout, sees the plot and clicks the fix, and two people approve it.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import type { Browser } from "playwright-core";
import { approve, cardOf } from "./approving.ts";
import { openChromium } from "./chromium.ts";
import { type DemoProcess, startInstalledDemo } from "./demo-process.ts";
import { SlackPage } from "./slack-page.ts";

const pictures = process.env.PICTURES ?? mkdtempSync(join(tmpdir(), "countersign-diagnose-pictures-"));

let directory: string;
let browser: Browser;
let demo: DemoProcess;
before(async () => {
  directory = mkdtempSync(join(tmpdir(), "countersign-diagnose-"));
  browser = await openChromium();
  demo = await startInstalledDemo(directory);
});
after(async () => {
  await browser?.close();
  await demo?.stop();
  rmSync(directory, { recursive: true, force: true });
  if (process.env.PICTURES === undefined) rmSync(pictures, { recursive: true, force: true });
});

test("from “why is checkout broken” to “looks well”", async () => {
  const context = await browser.newContext({ viewport: { width: 1280, height: 900 } });
  const slackPage = new SlackPage(await context.newPage(), { folder: pictures, prefix: "diagnose" });
  await slackPage.open(demo.pageUrl, "ana");
  await slackPage.closeGreeting();
  await slackPage.openChannel("payments");
  const answer = await slackPage.step("ana asks, and reads the cause", async () => {
    await slackPage.type("/ops why is checkout broken");
    const told = slackPage.message(
      "shop/checkout is failing",
      "Revision 42 ends with exit code 1",
      "PAYMENTS_API_VERSION",
    );
    await told.waitFor();
    return told;
  });
  await slackPage.step("the plot is in her direct messages", async () => {
    await slackPage.openDirect();
    const plot = slackPage.page.getByTestId("messages").locator(".file-image img").last();
    await plot.waitFor();
    const isDrawn = await plot.evaluate((image) => (image as unknown as { naturalWidth: number }).naturalWidth > 1_000);
    assert.ok(isDrawn, "it is a picture of its size");
  });
  const request = await slackPage.step("the button asks for the way back", async () => {
    await slackPage.openChannel("payments");
    await answer.getByRole("button", { name: "Roll back to 41" }).click();
    const asked = slackPage.message("Roll back checkout", "Two must agree");
    await asked.waitFor();
    return /r-[0-9a-z]{7}/.exec((await asked.textContent()) ?? "")?.[0] ?? "";
  });
  await slackPage.step("two approve, and it is done", async () => {
    for (const person of ["ben", "finn"] as const) {
      await slackPage.be(person);
      await slackPage.openChannel("platform-approvals");
      await approve(slackPage, request);
    }
    await cardOf(slackPage, request).getByText("Done and verified").waitFor({ timeout: 30_000 });
  });
  await slackPage.step("the same question says that all is well", async () => {
    await slackPage.be("ana");
    await slackPage.openChannel("payments");
    await slackPage.type("/ops why is checkout broken");
    await slackPage.message("shop/checkout looks well").waitFor();
  });
});

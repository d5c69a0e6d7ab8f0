// Browser test: a data engineer diagnoses a failed Spark job and clicks the fix, two approve, and it completes.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import type { Browser } from "playwright-core";
import { approve, cardOf } from "./approving.ts";
import { openChromium } from "./chromium.ts";
import { type DemoProcess, startInstalledDemo } from "./demo-process.ts";
import { SlackPage } from "./slack-page.ts";

const pictures = process.env.PICTURES ?? mkdtempSync(join(tmpdir(), "countersign-spark-pictures-"));

let directory: string;
let browser: Browser;
let demo: DemoProcess;
before(async () => {
  directory = mkdtempSync(join(tmpdir(), "countersign-spark-"));
  browser = await openChromium();
  demo = await startInstalledDemo(directory);
});
after(async () => {
  await browser?.close();
  await demo?.stop();
  rmSync(directory, { recursive: true, force: true });
  if (process.env.PICTURES === undefined) rmSync(pictures, { recursive: true, force: true });
});

test("the demo's Spark job completes with the advised memory", async () => {
  const context = await browser.newContext({ viewport: { width: 1280, height: 900 } });
  const slackPage = new SlackPage(await context.newPage(), { folder: pictures, prefix: "spark" });
  await slackPage.open(demo.pageUrl, "ana");
  await slackPage.closeGreeting();
  await slackPage.openChannel("payments");
  const request = await slackPage.step("ana reads the cause and asks for more memory", async () => {
    await slackPage.type("/ops diagnose orders-rollup");
    const told = slackPage.message("data/orders-rollup is failing", "3 executors were killed");
    await told.getByRole("button", { name: "Re-run with 2g overhead" }).click();
    const asked = slackPage.message("Re-run Spark application", "Two must agree");
    await asked.waitFor();
    return /r-[0-9a-z]{7}/.exec((await asked.textContent()) ?? "")?.[0] ?? "";
  });
  await slackPage.step("two approve, and the run completes", async () => {
    for (const person of ["ben", "finn"] as const) {
      await slackPage.be(person);
      await slackPage.openChannel("platform-approvals");
      await approve(slackPage, request);
    }
    await cardOf(slackPage, request).getByText("The run completed").waitFor({ timeout: 60_000 });
  });
  await slackPage.step("ana sees what it cost", async () => {
    await slackPage.be("ana");
    await slackPage.openChannel("payments");
    await slackPage.type("/ops spark status orders-rollup");
    await slackPage.message("COMPLETED", "An hour costs 0.38 EUR").waitFor();
  });
});

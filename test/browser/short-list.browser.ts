// Browser test: in a short message list, such as below the open welcome, the date label covers no button.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { openChromium } from "./chromium.ts";
import { startInstalledDemo } from "./demo-process.ts";
import { SlackPage } from "./slack-page.ts";

test("with the welcome open, no place that the list can be scrolled to has the day's label over a button", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "countersign-short-list-"));
  const browser = await openChromium();
  t.after(async () => {
    await browser.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const demo = await startInstalledDemo(directory);
  t.after(() => demo.stop());
  const page = await browser.newPage({ viewport: { width: 1280, height: 720 } });
  const slackPage = new SlackPage(page, { folder: directory, prefix: "short-list" });
  await slackPage.open(demo.pageUrl, "ana");
  await slackPage.openChannel("payments");
  await slackPage.type("/ops rollback checkout because checkout fails since 42");
  await slackPage.message("Two must agree").waitFor();
  await slackPage.openChannel("platform-approvals");
  await slackPage.message("Waiting for").getByText("Review and approve").waitFor();
  assert.ok(await page.getByTestId("greeting").isVisible());
  assert.deepEqual(await page.evaluate(coveredIn, ".messages"), []);
  const list = await page.getByTestId("messages").boundingBox();
  assert.ok(list !== null && list.height >= 150, `of the messages ${list?.height} px are seen`);
  await page.getByTestId("compose").click({ trial: true });
});

/** What of a page's elements is needed here. */
interface Shown {
  readonly textContent: string | null;
  readonly scrollHeight: number;
  readonly clientHeight: number;
  scrollTop: number;
  getBoundingClientRect(): Readonly<Record<"left" | "right" | "top" | "bottom", number>>;
  querySelectorAll(selector: string): Iterable<Shown>;
}

/** Runs in the page: scrolls the list from its beginning to its end, and gives the buttons that a label of a day lay over. */
function coveredIn(selector: string): readonly string[] {
  const { document } = globalThis as unknown as { document: { querySelector(selector: string): Shown | null } };
  const list = document.querySelector(selector);
  if (list === null) throw new Error("there is no list of messages");
  const covered = new Set<string>();
  const view = list.getBoundingClientRect();
  for (let top = 0; top <= list.scrollHeight - list.clientHeight; top += 4) {
    list.scrollTop = top;
    for (const label of list.querySelectorAll(".day span")) {
      const over = label.getBoundingClientRect();
      for (const button of list.querySelectorAll("button")) {
        const box = button.getBoundingClientRect();
        const isSeen = box.bottom > view.top && box.top < view.bottom;
        const meets = box.left < over.right && box.right > over.left && box.top < over.bottom && box.bottom > over.top;
        if (isSeen && meets) covered.add(button.textContent ?? "");
      }
    }
  }
  return [...covered];
}

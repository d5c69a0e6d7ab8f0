// Plays guides, and photographs their cards in the browser at a phone's width.
import type { Page } from "playwright-core";
import { type Photograph, playGuide } from "../docs/guides/play.ts";
import { type Guide, pictureFile } from "../docs/guides/read.ts";
import type { SignedInDemo } from "../support/signed-in-demo.ts";
import { openChromium } from "./chromium.ts";
import { photographMessages, savePicture } from "./photograph.ts";
import { type PersonName, SlackPage } from "./slack-page.ts";

const phone = { viewport: { width: 390, height: 700 }, deviceScaleFactor: 2 };

export async function photographGuides(guides: readonly Guide[]): Promise<void> {
  const browser = await openChromium();
  try {
    const page = await browser.newPage(phone);
    for (const guide of guides) {
      const closing: (() => unknown)[] = [];
      try {
        await playGuide({ after: (close) => void closing.push(close) }, guide, (demo) => openDemo(page, demo));
      } finally {
        for (const close of closing.toReversed()) await close();
      }
    }
  } finally {
    await browser.close();
  }
}

async function openDemo(page: Page, demo: SignedInDemo): Promise<Photograph> {
  const slack = new SlackPage(page, { folder: "", prefix: "" });
  await slack.open(demo.pageUrl, "ana");
  await slack.closeGreeting();
  return async (name, person, message) => {
    // A form's answer stays open, and covers the page.
    if (message !== null && (await slack.modal.isVisible())) await slack.closeModal();
    await slack.be(person as PersonName);
    if (message === null) savePicture(pictureFile(name), await slack.modal.screenshot({ animations: "disabled" }));
    else {
      const channel = demo.slack.channel(message.channel);
      await (channel?.kind === "im" ? slack.openDirect() : slack.openChannel(channel?.name ?? ""));
      const card = page.getByTestId("messages").locator(`article[data-ts="${message.ts}"]`);
      savePicture(pictureFile(name), await photographMessages(card, card, "device"));
    }
  };
}

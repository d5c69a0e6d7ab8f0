// Takes the screenshots of "Your first hour" and the README's picture: node test/browser/screenshots.ts
// It needs the fonts Lato and Noto Color Emoji: apt-get install fonts-lato fonts-noto-color-emoji
import { join } from "node:path";
import type { Locator } from "playwright-core";
import { repository, withReader } from "./first-hour-reader.ts";
import { maxImageBytes, playFirstHour } from "./first-hour-steps.ts";
import type { SlackPage } from "./slack-page.ts";

const images = join(repository, "docs", "images");

/** Cuts the messages from `first` to `last` out of a window that is tall enough for the whole channel. */
async function saveMessages(path: string, first: Locator, last: Locator): Promise<void> {
  const page = first.page();
  const { width, height } = page.viewportSize() ?? { width: 0, height: 0 };
  await page.setViewportSize({ width, height: 3000 });
  await page.mouse.move(0, 0);
  await page.evaluate("document.activeElement.blur()");
  await page.waitForFunction("[...document.images].every((image) => image.complete)");
  const [top, bottom] = [await first.boundingBox(), await last.boundingBox()];
  if (top === null || bottom === null) throw new Error(`The messages of ${path} are not visible.`);
  const clip = { x: 0, y: top.y, width, height: bottom.y + bottom.height - top.y };
  const { length } = await page.screenshot({ path, clip, animations: "disabled" });
  if (length >= maxImageBytes) await page.screenshot({ path, clip, animations: "disabled", scale: "css" });
  await page.setViewportSize({ width, height });
}

/** The waiting request with its diff, as Finn sees it in a desktop window. */
async function saveReadmePicture(phone: SlackPage): Promise<void> {
  const browser = phone.page.context().browser();
  if (browser === null) throw new Error("The browser is closed.");
  const page = await browser.newPage({ viewport: { width: 1360, height: 980 }, timezoneId: "Europe/Berlin" });
  const desktop = phone.beside(page, "readme");
  await desktop.open(new URL("/", phone.page.url()).href, "finn");
  await desktop.closeGreeting();
  await desktop.openChannel("platform-approvals");
  await desktop.message("Waiting for 1 approval").getByTestId("replies").click();
  await page.getByTestId("thread-messages").getByText("Show all").waitFor();
  await page.mouse.move(0, 0);
  await page.screenshot({ path: join(images, "demo.png"), animations: "disabled" });
  await page.close();
}

await withReader((reader) =>
  playFirstHour(reader, async (name, first, last = first) => {
    await saveMessages(join(images, "first-hour", `${name}.png`), first, last);
    if (name === "approval") await saveReadmePicture(reader.slack);
  }),
);

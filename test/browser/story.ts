// Sets up the main browser scenario: the installed package's demo, and Chromium on its page.
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Browser } from "playwright-core";
import { openChromium } from "./chromium.ts";
import { type DemoProcess, startInstalledDemo } from "./demo-process.ts";
import { type PersonName, SlackPage } from "./slack-page.ts";

const pictures = fileURLToPath(new URL("./out/", import.meta.url));

export interface BrowserEnv {
  readonly demo: DemoProcess;
  /** A new browser window of its own, as that person. */
  slackPage(prefix: string, name: PersonName, screen?: "desktop" | "phone"): Promise<SlackPage>;
  close(): Promise<void>;
}

const screens = {
  desktop: { viewport: { width: 1280, height: 860 } },
  phone: { viewport: { width: 390, height: 844 }, deviceScaleFactor: 2, isMobile: true, hasTouch: true },
} as const;

export async function openBrowserEnv(): Promise<BrowserEnv> {
  rmSync(pictures, { recursive: true, force: true });
  mkdirSync(pictures, { recursive: true });
  const browser = await openChromium();
  const closing: (() => Promise<void> | void)[] = [() => browser.close()];
  const close = async (): Promise<void> => {
    for (const step of closing.splice(0).toReversed()) await step();
  };
  try {
    const directory = mkdtempSync(join(tmpdir(), "countersign-story-"));
    closing.push(() => rmSync(directory, { recursive: true, force: true }));
    const demo = await startInstalledDemo(directory);
    closing.push(async () => {
      await demo.stop();
    });
    return { demo, slackPage: (prefix, name, screen) => openDesk(browser, demo, { prefix, name, screen }), close };
  } catch (error) {
    await close();
    throw error;
  }
}

async function openDesk(
  browser: Browser,
  demo: DemoProcess,
  of: { readonly prefix: string; readonly name: PersonName; readonly screen: "desktop" | "phone" | undefined },
): Promise<SlackPage> {
  const context = await browser.newContext(screens[of.screen ?? "desktop"]);
  const slackPage = new SlackPage(await context.newPage(), { folder: pictures, prefix: of.prefix });
  await slackPage.open(demo.pageUrl, of.name);
  return slackPage;
}

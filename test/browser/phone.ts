// A person's phone: Chromium at 390 px, with its virtual authenticator for passkeys.
import { join } from "node:path";
import type { Browser } from "playwright-core";

export type Phone = Awaited<ReturnType<typeof openPhone>>;

export async function openPhone(browser: Browser, owner: string) {
  const context = await browser.newContext({ viewport: { width: 390, height: 844 } });
  const page = await context.newPage();
  const session = await context.newCDPSession(page);
  await session.send("WebAuthn.enable");
  await session.send("WebAuthn.addVirtualAuthenticator", {
    options: {
      protocol: "ctap2",
      transport: "internal",
      hasResidentKey: true,
      hasUserVerification: true,
      isUserVerified: true,
    },
  });

  let pictures = 0;
  const text = () => page.locator("body").innerText();

  /** Waits for the page, and keeps its picture in the folder `PICTURES`, if that is set. */
  async function waitFor(what: string, found: { waitFor(): Promise<void> }): Promise<void> {
    await found.waitFor().catch(async () => {
      throw new Error(`${owner} sees no “${what}” at ${page.url()}:\n${await text()}`);
    });

    pictures += 1;
    if (process.env.PICTURES !== undefined)
      await page.screenshot({ path: join(process.env.PICTURES, `${owner}-${pictures}.png`), fullPage: true });
  }

  return {
    open: (url: string) => page.goto(url),
    type: (label: string, typed: string) => page.getByLabel(label).first().fill(typed),

    /** Presses one button or link after the other, each by the beginning of its label. */
    async press(...labels: readonly string[]): Promise<void> {
      for (const label of labels) {
        const name = new RegExp(`^${RegExp.escape(label)}`);
        const button = page.getByRole("button", { name }).or(page.getByRole("link", { name })).first();
        await waitFor(label, button);
        await button.click();
      }
    },

    /** Returns the page's text, once it has these words. */
    async reads(words: RegExp): Promise<string> {
      await waitFor(words.source, page.getByText(words).first());
      return text();
    },
  };
}

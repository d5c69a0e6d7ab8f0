// Browser steps that sign a user in.
import type { Locator, Page } from "playwright-core";
import type { SlackPage } from "./slack-page.ts";

/** As somebody clicks it: the link of the answer in a tab of its own, both sign-ins, and the consent. */
export async function signIn(slackPage: SlackPage, firstName: string): Promise<void> {
  const tab = await slackPage.step(`${firstName} gets a link to sign in`, async () => {
    await slackPage.type("/ops login");
    const opened = slackPage.page.context().waitForEvent("page");
    await slackPage.message("first with Slack, then with Acme sign-in").getByRole("link", { name: "Sign in" }).click();
    return opened;
  });
  const pages = slackPage.beside(tab, `pages-${firstName}`);
  await throughBoth(pages, firstName);
  await press(pages, "both accounts are named", "Yes, link them");
  await pages.step("the accounts are linked", () => tab.getByText("You are signed in").first().waitFor());
  await tab.close();
}

/** From the bot's page to Slack's and the company's sign-in, and back. */
export async function throughBoth(pages: SlackPage, firstName: string, key?: string): Promise<void> {
  await press(pages, "the bot sends on to Slack", /with Slack/);
  await press(pages, "Slack asks who it is", new RegExp(firstName));
  await press(pages, "the company asks who it is", new RegExp(`(Sign in|Continue) as ${firstName}`));
  if (key !== undefined) await press(pages, "the company asks for the key", key);
}

/** The picture is of the page before it is pressed. */
export async function press(pages: SlackPage, name: string, words: RegExp | string): Promise<void> {
  const button = buttonOf(pages.page, words);
  await pages.step(name, () => button.waitFor());
  await button.click();
}

function buttonOf(page: Page, words: RegExp | string): Locator {
  return page
    .getByRole("button", { name: words })
    .or(page.getByRole("link", { name: words }))
    .first();
}

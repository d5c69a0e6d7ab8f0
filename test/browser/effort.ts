// Counts the words that a person types and their taps, and checks that a message fits a phone's screen.
import assert from "node:assert/strict";
import type { Locator } from "playwright-core";
import type { SlackPage } from "./slack-page.ts";

export interface Effort {
  /** `/ops` is one of them. */
  readonly words: number;
  /** Without the tap into a text field, which belongs to typing. */
  readonly taps: number;
}

/** The page counts what it gets from the browser, so no helper can tap or type unseen. */
const counting = `(() => {
  const isFirst = window.counted === undefined;
  window.counted = { taps: 0, typed: "" };
  if (!isFirst) return;
  addEventListener("pointerdown", (event) => {
    if (event.target.matches("textarea, input[type=text]")) counted.typed += " ";
    else counted.taps += Number(event.isTrusted);
  }, true);
  addEventListener("beforeinput", (event) => (counted.typed += event.data ?? " "), true);
  new MutationObserver(() => {
    window.wasSlow ||= document.body.textContent.includes("This takes a little longer");
  }).observe(document.body, { childList: true, subtree: true });
})()`;

export async function countEffort({ page }: SlackPage, act: () => Promise<unknown>): Promise<Effort> {
  await page.evaluate(counting);
  await act();
  const { taps, typed } = await page.evaluate<{ taps: number; typed: string }>("counted");
  return { words: typed.split(/\s+/).filter((word) => word !== "").length, taps };
}

export const tap = (label: string, within: Locator): Promise<void> =>
  within.getByRole("button").getByText(label, { exact: true }).first().click();

/**
 * With the message's end in sight, as when it arrives, its first block and all of its buttons must be in sight too, and
 * not under the label of the day. Returns the message's height in CSS pixels.
 */
export async function assertFitsScreen(phone: SlackPage, name: string, message: Locator): Promise<number> {
  const { height, top, room } = await phone.step(name, async () => {
    await phone.page.locator(".sidebar").waitFor({ state: "hidden" });
    return message.evaluate((element) => {
      const list = element.closest("[data-testid=messages]");
      element.scrollIntoView({ block: "end" });
      const [whole, screen] = [element.getBoundingClientRect(), list.getBoundingClientRect()];
      const firstTop = element.querySelector(".blocks > *").getBoundingClientRect().top;
      const label = list.querySelector(".day span").getBoundingClientRect();
      const freeTop = label.top < firstTop + 20 ? Math.max(screen.top, label.bottom) : screen.top;
      return { height: Math.round(whole.height), top: Math.round(firstTop - freeTop), room: Math.round(screen.height) };
    });
  });
  assert.ok(height <= room, `${name} is ${height} px high, and the screen has ${room} px`);
  assert.ok(top >= 0, `${-top} px of the first line of ${name} are out of sight`);
  return height;
}

// Types a command on a phone-sized page, and measures and photographs the answer.
import { join } from "node:path";
import { stillWaitingPrefix } from "../../src/integrations/slack/receive/still-waiting.ts";
import { verdictOf } from "../support/read-examples.ts";
import type { SlackPage } from "./slack-page.ts";

export interface Measured {
  readonly command: string;
  /** In CSS pixels, with what is folded left folded. */
  readonly height: number;
  /** What ends beyond the right edge and must not: the verdict of a table, also of a folded one, or any text. */
  readonly cutOff: readonly string[];
  /** The other columns that end beyond it. */
  readonly scrolled: readonly string[];
  readonly text: string;
}

export async function measureAnswer(slackPage: SlackPage, command: string, folder: string): Promise<Measured> {
  const { page } = slackPage;
  const answers = page
    .getByTestId("messages")
    .locator('[data-ephemeral="true"]')
    .filter({ hasNotText: stillWaitingPrefix });
  const before = await answers.count();
  await page.getByTestId("compose").fill(`/ops ${command} `);
  await page.getByTestId("send").click();
  const answer = answers.nth(before);
  await answer.waitFor();
  const name = command.replaceAll(/[^a-z0-9]+/gi, "-").slice(0, 60);
  await answer.screenshot({ path: join(folder, `answer-${name}.png`) });
  const { height, text, tables, overflow } = await answer.evaluate((message) => {
    const seen = { height: Math.round(message.getBoundingClientRect().height), text: String(message.innerText) };
    const closed = [...message.querySelectorAll("details:not([open])")];
    for (const box of closed) box.open = true;
    const tables = [...message.querySelectorAll("table")].map((table) =>
      [...table.querySelectorAll("th")].map((cell) => {
        // The last 12 px of a cell are its margin.
        const isCut = cell.getBoundingClientRect().right - 12 > table.parentElement.getBoundingClientRect().right;
        return { heading: String(cell.textContent), isCut };
      }),
    );
    const overflows = [message, ...message.querySelectorAll("pre")].map((one) => one.scrollWidth - one.clientWidth);
    for (const box of closed) box.open = false;
    return { ...seen, tables, overflow: Math.max(...overflows) };
  });
  const cut = tables.flatMap((columns) => {
    const verdict = verdictOf(columns.map(({ heading }) => heading));
    return columns.filter(({ isCut }) => isCut).map(({ heading }) => ({ heading, isVerdict: heading === verdict }));
  });
  const headings = (isVerdict: boolean) => cut.filter((one) => one.isVerdict === isVerdict).map((one) => one.heading);
  const cutOff = [...headings(true), ...(overflow > 0 ? [`${overflow} px of text`] : [])];
  return { command, height, cutOff, scrolled: headings(false), text };
}

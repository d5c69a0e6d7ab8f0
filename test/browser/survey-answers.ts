// Prints the height of the answer to every read's examples at 390 px, and what is cut off. Keeps a picture and the text of each.
// Usage: node test/browser/survey-answers.ts FOLDER [COMMAND...]
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readExamples } from "../support/read-examples.ts";
import { startSignedInDemo } from "../support/signed-in-demo.ts";
import { openChromium } from "./chromium.ts";
import { type Measured, measureAnswer } from "./measure-answer.ts";
import { SlackPage } from "./slack-page.ts";

const [folder, ...named] = process.argv.slice(2);
if (folder === undefined) throw new Error("Usage: node test/browser/survey-answers.ts FOLDER [COMMAND...]");
mkdirSync(folder, { recursive: true });
const commands = named.length > 0 ? named : readExamples;

const demo = await startSignedInDemo();
const browser = await openChromium();
try {
  // Taller than a phone, so that a picture holds a whole answer.
  const page = await browser.newPage({ viewport: { width: 390, height: 2_400 } });
  const slackPage = new SlackPage(page, { folder, prefix: "survey" });
  await slackPage.open(demo.pageUrl, "ana");
  await slackPage.closeGreeting();
  await slackPage.openChannel("general");
  const all: Measured[] = [];
  for (const [index, command] of commands.entries()) {
    // A reload drops the earlier answers, which slow the page down.
    if (index % 10 === 9) await page.reload();
    const one = await measureAnswer(slackPage, command, folder);
    const cut = one.cutOff.length === 0 ? "" : `  CUT OFF: ${one.cutOff.join(", ")}`;
    const scrolled = one.scrolled.length === 0 ? "" : `  (scroll for ${one.scrolled.join(", ")})`;
    console.log(`${String(one.height).padStart(5)} px  ${command}${cut}${scrolled}`);
    all.push(one);
    writeFileSync(join(folder, "answers.json"), JSON.stringify(all, null, 2));
  }
} finally {
  await browser.close();
  await demo.stop();
}

// Browser test: on a phone, the answers that people read most take about one screen, and no verdict is cut off.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { startSignedInDemo } from "../support/signed-in-demo.ts";
import { openChromium } from "./chromium.ts";
import { measureAnswer } from "./measure-answer.ts";
import { SlackPage } from "./slack-page.ts";

/** About one screen of a phone. The fonts that a machine has change a height by some lines. */
const maxHeight = 900;

/** Each command, with words that its answer shows before anything is unfolded. */
const answers: Readonly<Record<string, RegExp>> = {
  status: /checkout stuck/,
  "status shop": /checkout stuck/,
  "status checkout": /3 of 4 pods ready.*CrashLoopBackOff.*Why\?/s,
  "diagnose checkout": /PAYMENTS_API_VERSION.*Roll back to 41/s,
  "diagnose production:": /shop\/checkout.*Roll back to 41.*billing\/invoices.*more\. All:/s,
  alerts: /HighErrorRate.*Why\?.*Silence.*Declare an incident/s,
  changes: /v2\.41\.3 → v2\.42\.0/,
  "changes checkout": /v2\.41\.3 → v2\.42\.0/,
  "get pods -n shop": /CrashLoopBackOff, 0\/1 ready, \d+ restart/,
  "describe checkout": /ProgressDeadlineExceeded/,
  "events checkout": /BackOff/,
  "top pods -n shop": /payments-/,
  "history checkout": /checkout:v2\.41\.3/,
  "search checkout --level error": /Most frequent/,
  "traces checkout": /3 failed/,
  "metrics errors checkout": /failed requests/,
  "can-i rollback checkout": /Yes, after approval/,
  checks: /Roll back to 41/,
  versions: /rollout not finished/,
  certificates: /portal\/www/,
  queries: /4 running, 8 queued/,
  quality: /reporting\/orders: failed/,
  "helm list -n web": /deployed/,
  "dataos get -t workflow -w public -a": /failed/,
  "resource get -w public": /failed/,
};

test("the answers that people read most take about one screen of a phone, and show their verdict", async (t) => {
  const folder = process.env.PICTURES ?? mkdtempSync(join(tmpdir(), "countersign-answers-"));
  mkdirSync(folder, { recursive: true });
  if (process.env.PICTURES === undefined) t.after(() => rmSync(folder, { recursive: true, force: true }));
  const browser = await openChromium();
  t.after(() => browser.close());
  const demo = await startSignedInDemo();
  t.after(() => demo.stop());
  // Taller than a phone, so that the page's own bars cover no part of a picture.
  const page = await browser.newPage({ viewport: { width: 390, height: 1_400 } });
  const slackPage = new SlackPage(page, { folder, prefix: "answers" });
  page.setDefaultTimeout(60_000);
  await slackPage.open(demo.pageUrl, "ana");
  await slackPage.closeGreeting();
  await slackPage.openChannel("general");
  for (const [command, says] of Object.entries(answers))
    await t.test(command, async () => {
      const { text, height, cutOff } = await measureAnswer(slackPage, command, folder);
      assert.match(text, says);
      assert.deepEqual(cutOff, []);
      assert.ok(height <= maxHeight, `${height} px`);
    });
});

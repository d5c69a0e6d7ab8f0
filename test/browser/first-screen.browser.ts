// Browser test on a phone: a card and its form show the harm on their first screen, and no red where there is none.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Locator } from "playwright-core";
import { isInstalled } from "../ci/debian.ts";
import { manifestOf } from "../support/manifests.ts";
import { openCard } from "./approving.ts";
import { startDemoFromSources } from "./demo-process.ts";
import { type Case, harmful, harmless, longReason } from "./first-screen-cases.ts";
import { demoOnPhones } from "./phones.ts";
import { signIn } from "./signing-in.ts";
import type { SlackPage } from "./slack-page.ts";

/** From the top of a card or form. A phone's own bars and Slack's take the rest of its 844 px. */
const firstScreenPx = 480;
const red = "🔴";
const orange = "🟠";

async function send(ana: SlackPage, { command, objects }: Case, reason: string): Promise<void> {
  if (objects !== undefined) {
    const file = { name: "all.yaml", mimeType: "text/yaml", buffer: Buffer.from(manifestOf(objects)) };
    await ana.page.getByTestId("file-chooser").first().setInputFiles(file);
    await ana.page.getByTestId("attachments").getByText(file.name).waitFor();
  }

  const prefix = objects === undefined ? "/ops" : "@countersign";
  await ana.page.getByTestId("compose").fill(`${prefix} ${command} because ${reason}`);
  await ana.page.getByTestId("send").click();
}

async function assertOnFirstScreen(whole: Locator, text: string): Promise<void> {
  const top = await whole.boundingBox();
  const box = await whole.getByText(text).first().boundingBox();
  assert.ok(top !== null && box !== null, `“${text}” is not visible`);

  const bottom = box.y + box.height - top.y;
  assert.ok(bottom <= firstScreenPx, `“${text}” ends at ${bottom} px`);
  assert.match(await whole.innerText(), new RegExp(`(?:${red}|${orange}).*Step 1 of my review`, "s"));
}

test("the first screen of a card and of its form", async (t) => {
  assert.ok(
    isInstalled("fonts-lato"),
    "This test measures text in Slack's font, Lato, which is missing. Install it: apt-get install fonts-lato",
  );

  const phoneOf = await demoOnPhones(t, "first-screen", startDemoFromSources);
  const ana = await phoneOf("ana", "general");
  const finn = await phoneOf("finn", "platform-approvals");
  // The demo takes a vote on a deletion only from people who are signed in.
  await signIn(finn, "Finn");
  const configFile = join(phoneOf.files, "countersign.yaml");
  const config = readFileSync(configFile, "utf8");

  const play = async (one: Case, reason: string, check: (shown: Locator) => Promise<void>): Promise<void> => {
    if (one.edit !== undefined) writeFileSync(configFile, config.replace(...one.edit));
    await send(ana, one, reason);

    const card = finn.message(one.title, "Review and approve");
    await finn.step(`${one.name} card`, () =>
      card.evaluate((element) => {
        // The day's label floats over the top of the channel.
        element.style.scrollMarginTop = "36px";
        element.scrollIntoView();
      }),
    );
    await check(card);

    const id = /\br-[0-9a-z]{7}/.exec(await card.innerText())?.[0] ?? "";
    await finn.step(`${one.name} form`, () => openCard(finn, id));
    try {
      await check(finn.modal);
      assert.ok((await finn.modal.innerText()).includes(reason), "the form has the whole reason");
    } finally {
      await finn.closeModal();
    }
  };

  for (const one of harmful)
    await t.test(`harmful: ${one.name}`, () => play(one, longReason, (shown) => assertOnFirstScreen(shown, one.shows)));

  for (const one of harmless)
    await t.test(`harmless: ${one.name}`, () =>
      play(one, "we tidy up each week", async (shown) => {
        const text = await shown.innerText();
        assert.ok(text.includes(one.shows), text);
        assert.doesNotMatch(text, new RegExp(`${red}|will revert|may get easier`, "i"));
      }),
    );
});

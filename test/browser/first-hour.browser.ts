// Browser test that plays docs/start/first-hour.md on the demo, and checks that the page says what happens.
import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { repository, withReader } from "./first-hour-reader.ts";
import { maxImageBytes, playFirstHour } from "./first-hour-steps.ts";

const page = readFileSync(join(repository, "docs", "start", "first-hour.md"), "utf8");
const images = join(repository, "docs", "images", "first-hour");

function matches(pattern: RegExp): string[] {
  return [...page.matchAll(pattern)].map(([whole]) => whole.replaceAll(/\s+/g, " "));
}

/** People, channels and buttons are bold. Commands are inline code, or a line of a code block. */
const actions = matches(/\*\*[^*]+\*\*|`(?:\/ops|!|npm|countersign )[^`]*`|^(?:\/ops|npm|countersign) .+/gm).map(
  (action) => action.replaceAll(/[*`]/g, ""),
);
/** What the bot says is in curly quotes. */
const quotes = matches(/(?<=“)[^”]+(?=”)/g);
const shown = matches(/(?<=images\/first-hour\/)[\w-]+\.png/g);

test("a newcomer follows “Your first hour” from the alert to the verified audit log", (t) =>
  withReader(async (reader) => {
    const taken: string[] = [];
    await playFirstHour(reader, async (name) => void taken.push(`${name}.png`));

    await t.test("the page's commands, people, channels and buttons are the ones played, in order", () => {
      // installed.browser.ts runs `npm ci`, in a fresh clone.
      assert.deepEqual(actions, ["npm ci", ...reader.actions]);
    });
    await t.test("everything that the page quotes was on the screen", () => {
      const seen = reader.seen.join("\n").replaceAll(/\s+/g, " ");
      assert.notEqual(quotes.length, 0);
      assert.deepEqual(
        quotes.filter((quote) => !seen.includes(quote)),
        [],
      );
    });
    await t.test("the command line finds the audit log intact", () => {
      assert.match(reader.seen.at(-1) ?? "", /\d+ entries are intact/);
    });
    await t.test("the page shows the screenshots that the script takes", () => {
      assert.deepEqual(shown, taken);
    });
  }));

test("the folder holds the page's screenshots and no others, each under 150 KB", () => {
  assert.deepEqual(readdirSync(images).toSorted(), shown.toSorted());
  assert.deepEqual(
    shown.filter((name) => statSync(join(images, name)).size >= maxImageBytes),
    [],
  );
});

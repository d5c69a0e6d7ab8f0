// Takes the screenshots of "Your first hour": node test/browser/screenshots.ts
// It needs the fonts Lato and Noto Color Emoji: apt-get install fonts-lato fonts-noto-color-emoji
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { repository, withReader } from "./first-hour-reader.ts";
import { maxImageBytes, playFirstHour } from "./first-hour-steps.ts";
import { photographMessages } from "./photograph.ts";

await withReader((reader) =>
  playFirstHour(reader, async (name, first, last = first) => {
    const sharp = await photographMessages(first, last, "device");
    const picture = sharp.length < maxImageBytes ? sharp : await photographMessages(first, last, "css");
    writeFileSync(join(repository, "docs", "images", "first-hour", `${name}.png`), picture);
  }),
);

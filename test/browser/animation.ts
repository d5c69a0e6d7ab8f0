// Records the README's animation from the demo: node test/browser/animation.ts
// It needs ffmpeg and two fonts: apt-get install ffmpeg fonts-lato fonts-noto-color-emoji
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { repository, withReader } from "./first-hour-reader.ts";
import { playFirstHour } from "./first-hour-steps.ts";
import { photographMessages } from "./photograph.ts";

interface Scene {
  /** The name of a screenshot in "Your first hour". */
  readonly shot: string;
  readonly title: string;
  readonly caption: string;
  /** The button that leads to the next scene. */
  readonly press?: string;
}

const scenes: readonly Scene[] = [
  { shot: "alert", title: "Alert", caption: "Checkout fails in production.", press: "Why?" },
  {
    shot: "diagnosis",
    title: "Cause",
    caption: "The bot finds the cause and offers the fix.",
    press: "Roll back to 41",
  },
  {
    shot: "approval",
    title: "Approval",
    caption: "Two other people approve the exact change.",
    press: "Review and approve",
  },
  { shot: "recovery", title: "Recovery", caption: "The bot rolls back and checks the result." },
];

interface Frame {
  readonly scene: Scene;
  readonly picture: Buffer;
  readonly seconds: number;
  /** Which end of a message shows if it is taller than the frame. */
  readonly end: "top" | "bottom";
}

/** As wide as the reader's phone. */
const viewport = { width: 420, height: 500 };

async function framesOf(scene: Scene, first: Locator, last: Locator): Promise<readonly Frame[]> {
  const picture = await photographMessages(first, last, "device");
  if (scene.press === undefined) return [{ scene, picture, seconds: 5, end: "top" }];
  const button = first.getByRole("button", { name: scene.press }).first();
  const shade = (value: string) => button.evaluate((element, shadow) => (element.style.boxShadow = shadow), value);
  await shade("0 0 0 2px #fff, 0 0 0 6px #e8912d");
  const marked = await photographMessages(first, last, "device");
  await shade("");
  return [
    { scene, picture, seconds: 3, end: "top" },
    { scene, picture: marked, seconds: 2, end: "bottom" },
  ];
}

function htmlOf({ scene, picture, end }: Frame): string {
  const steps = scenes.map((one) => `<li class="${one === scene ? "now" : ""}">${one.title}</li>`).join("");
  return `<style>
    body { margin: 0; height: 100vh; display: flex; flex-direction: column; font: 17px Lato, sans-serif; }
    body::after { content: ""; position: fixed; inset: 0; border: 1px solid #1f2a44; }
    header { background: #1f2a44; color: #fff; padding: 10px 12px; }
    ol { display: flex; gap: 6px; margin: 0 0 8px; padding: 0; list-style: none; font-weight: 700; font-size: 15px; }
    li { flex: 1; padding: 4px 0; border-radius: 4px; text-align: center; color: #aab3c8; }
    li.now { background: #fff; color: #1f2a44; }
    main { display: flex; align-items: ${end === "top" ? "start" : "end"}; overflow: hidden; margin-top: 6px; }
    img { width: 100%; }
  </style>
  <header><ol>${steps}</ol>${scene.caption}</header>
  <main><img src="data:image/png;base64,${picture.toString("base64")}"></main>`;
}

/** Returns the list of frames in the format of ffmpeg's concat demuxer. */
async function drawFrames(page: Page, frames: readonly Frame[], folder: string): Promise<string> {
  // The demo's page forbids inline styles.
  await page.goto("about:blank");
  await page.setViewportSize(viewport);
  for (const [index, frame] of frames.entries()) {
    await page.setContent(htmlOf(frame));
    await page.screenshot({ path: join(folder, `${index}.png`) });
  }
  return frames.map(({ seconds }, index) => `file ${index}.png\nduration ${seconds}\n`).join("");
}

function encode(folder: string, lastSeconds: number): void {
  const palette = "split[a][b];[a]palettegen=max_colors=128[p];[b][p]paletteuse=dither=none";
  const timing = ["-fps_mode", "vfr", "-final_delay", String(lastSeconds * 100)];
  const file = join(repository, "docs", "images", "demo.gif");
  execFileSync("ffmpeg", ["-v", "error", "-y", "-f", "concat", "-i", "frames.txt", "-vf", palette, ...timing, file], {
    cwd: folder,
  });
}

// Fails now, and not after two minutes of recording, if ffmpeg is missing.
execFileSync("ffmpeg", ["-version"]);
const folder = mkdtempSync(join(tmpdir(), "countersign-animation-"));
try {
  await withReader(async (reader) => {
    const frames: Frame[] = [];
    await playFirstHour(reader, async (name, first, last = first) => {
      const scene = scenes.find(({ shot }) => shot === name);
      if (scene !== undefined) frames.push(...(await framesOf(scene, first, last)));
    });
    const missing = scenes.find((scene) => !frames.some((frame) => frame.scene === scene));
    if (missing !== undefined) throw new Error(`"Your first hour" has no screenshot ${missing.shot}.`);
    writeFileSync(join(folder, "frames.txt"), await drawFrames(reader.slack.page, frames, folder));
    encode(folder, frames.at(-1)?.seconds ?? 0);
  });
} finally {
  rmSync(folder, { recursive: true, force: true });
}

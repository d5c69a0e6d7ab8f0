// Tests that a plot escapes any text and draws the measured values.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Picture } from "../../../src/core/messages/picture.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { placeLabels } from "../../../src/integrations/pictures/labels.ts";
import { openPictures } from "../../../src/integrations/pictures/open.ts";
import { renderSvg } from "../../../src/integrations/pictures/svg.ts";

const fromMs = Date.parse("2026-12-18T13:00:00Z");
const picture = (more: Partial<Picture> = {}): Picture => ({
  title: "Errors of checkout",
  unit: "share",
  zone: "Europe/Berlin",
  moments: [],
  bounds: [],
  fromMs,
  untilMs: fromMs + 3_600_000,
  series: [{ name: "checkout", points: Array.from({ length: 60 }, (_, at) => [fromMs + at * 60_000, at / 200]) }],
  ...more,
});
const textsIn = (svg: string): readonly string[] =>
  [...svg.matchAll(/<text[^>]*>([^<]*)<\/text>/g)].map(([, text = ""]) => text);

test("bytes are marked at whole MiB and GiB", () => {
  const points = [1, 190 * 2 ** 20].map((value, at) => [fromMs + at * 60_000, value] as const);
  const bounds = [{ value: 256 * 2 ** 20, says: "limit" }];
  const texts = textsIn(renderSvg(picture({ unit: "bytes", series: [{ name: "checkout", points }], bounds })));
  for (const wanted of ["64 MiB", "128 MiB", "192 MiB", "limit 256 MiB"]) assert.ok(texts.includes(wanted), wanted);
});

test("a plot says what, when and in whose zone, and marks what happened and what is not to be reached", () => {
  const moments = [{ atMs: fromMs + 600_000, says: "release 42" }];
  const texts = textsIn(renderSvg(picture({ moments, bounds: [{ value: 0.5, says: "alert above" }] })));
  for (const wanted of [
    "Errors of checkout",
    "Fri 18 Dec, Europe/Berlin",
    "14:30",
    "release 42",
    "alert above 50 %",
    "20 %",
  ])
    assert.ok(texts.includes(wanted), `${wanted}: ${texts.join(" | ")}`);
});

test("markup, escapes and template words of people stay text", () => {
  const hostile = '<image href="http://10.0.0.1/x"/>{a|b} {value} &amp; {@0}';
  const svg = renderSvg(
    picture({
      title: hostile,
      series: [
        { name: hostile, points: [[fromMs, 1]] },
        { name: "b", points: [] },
      ],
    }),
  );
  assert.doesNotMatch(svg, /<(image|script|foreignObject|use)\b/);
  assert.ok(textsIn(svg).some((text) => text.startsWith("&lt;image href=")));
  const moments = [{ atMs: fromMs + 60_000, says: "release {c} {value}" }];
  assert.ok(textsIn(renderSvg(picture({ moments }))).includes("release {c} {value}"));
});

test("it is drawn as a PNG, and the thread ends with the bot", async () => {
  const pictures = openPictures(systemClock);
  const png = await pictures.draw(picture());
  assert.equal(Buffer.from(png).subarray(1, 4).toString("latin1"), "PNG");
  const late = pictures.draw(picture());
  const ended = assert.rejects(late, /the bot ends/);
  await pictures.close();
  await ended;
});

test("days begin at the reader's midnight, and each is named once", () => {
  const texts = textsIn(renderSvg(picture({ untilMs: fromMs + 3 * 86_400_000, zone: "Asia/Kolkata" })));
  assert.ok(texts.includes("Fri 18 Dec to Mon 21 Dec, Asia/Kolkata"));
  assert.equal(texts.filter((text) => /^\d\d( Dec|:)/.test(text)).join(), "19 Dec,12:00,20 Dec,12:00,21 Dec,12:00");
});

test("long names that differ at their ends keep their own colours and words", () => {
  const points = picture().series[0]?.points ?? [];
  const series = [200, 500].map((code) => ({ name: `pod=checkout-6d5f9c7b8d-x2x4k, job=shop, code=${code}`, points }));
  const svg = renderSvg(picture({ series }));
  assert.match(textsIn(svg).join(), /code=200,.*code=500/);
  assert.match(svg, /stroke="#d55e00"/);
});

test("words of moments close together stand in rows, and inside the picture", () => {
  const moments = [0, 57, 58, 59, 60].map((minute) => ({ atMs: fromMs + minute * 60_000, says: "release 42" }));
  const places = placeLabels(picture({ moments })).map(({ row, align }) => `${row} ${align}`);
  assert.deepEqual(places, ["0 right", "1 right", "2 right", "null right", "0 left"]);
});

test("small thresholds are drawn each at its own height", () => {
  const series = [{ name: "checkout", points: [[fromMs, 0.005] as const] }];
  const svg = renderSvg(picture({ series, bounds: [0.001, 0.004].map((value) => ({ value, says: "alert" })) }));
  const lines = [...svg.matchAll(/<path d="([^"]*)"[^>]*stroke="#b3261e"/g)].map(([, path]) => path);
  assert.equal(new Set(lines).size, 2);
});

test("the axis of a share ends at 100 %, unless a value is higher", () => {
  const marks = (max: number) => {
    const points = [0.5, max].map((value, at) => [fromMs + at * 60_000, value] as const);
    return textsIn(renderSvg(picture({ series: [{ name: "orders", points }] }))).filter((text) => text.endsWith("%"));
  };
  for (const max of [0.8, 0.85, 0.9, 0.91, 1]) assert.ok(Number.parseInt(marks(max).at(-1) ?? "", 10) <= 100, `${max}`);
  assert.deepEqual(marks(1), ["0 %", "25 %", "50 %", "75 %", "100 %"]);
  assert.equal(marks(1.1).at(-1), "120 %");
});

test("the last value is written out where a mark stands at the very end", () => {
  const textsWithMarkAt = (atMs: number) => textsIn(renderSvg(picture({ moments: [{ atMs, says: "rollback" }] })));
  assert.ok(textsWithMarkAt(fromMs + 3_590_000).includes("29.5 %"));
  assert.ok(!textsWithMarkAt(fromMs + 600_000).includes("29.5 %"));
});

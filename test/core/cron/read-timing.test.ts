// Tests parsing of typed schedule times.
import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { readTiming } from "../../../src/core/cron/read-timing.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { weekdays } from "../../../src/core/time/weekdays.ts";
import { runs } from "../../support/property-runs.ts";

const here = { zone: "UTC", now: Date.UTC(2026, 0, 5) };

for (const [text, cron, words] of [
  ["WEEKDAYS at 1:30  europe/berlin Until 6am", "30 1 * * 1-5", "weekdays at 01:30 Europe/Berlin until 06:00"],
  ["mon-fri at 22:00 until 6:00 Europe/Kyiv", "0 22 * * 1-5", "weekdays at 22:00 Europe/Kyiv until 06:00"],
  ["daily at 2:00", "0 2 * * *", "daily at 02:00 UTC"],
  ["every day at 3pm", "0 15 * * *", "daily at 15:00 UTC"],
  ["weekends at 12 am", "0 0 * * 0,6", "weekends at 00:00 UTC"],
  ["wed, mon at 12:05pm in utc", "5 12 * * 1,3", "mon,wed at 12:05 UTC"],
  ["fri-mon at noon", "0 12 * * 1,5,6,0", "mon,fri,sat,sun at 12:00 UTC"],
  ["every Monday at 9:00 until 9:00", "0 9 * * 1", "mon at 09:00 UTC until 09:00"],
  ["hourly", "0 * * * *", "hourly UTC"],
  ["every 15m", "*/15 * * * *", "every 15m UTC"],
  ["every 6 hours", "0 */6 * * *", "every 6h UTC"],
  ["cron 30 1 * * 1-5 Europe/Berlin until 06:00", "30 1 * * 1-5", "cron 30 1 * * 1-5 Europe/Berlin until 06:00"],
  ["0 0 * JAN MON-FRI", "0 0 * jan mon-fri", "cron 0 0 * jan mon-fri UTC"],
  ["CRON_TZ=Asia/Tokyo 0 0 29 2 *", "0 0 29 2 *", "cron 0 0 29 2 * Asia/Tokyo"],
] as const)
  test(`“${text}” is ${words}`, () => assert.partialDeepStrictEqual(readTiming(text, here), { cron, words }));

for (const [text, says] of [
  ["", /has no times/],
  ["x".repeat(401), /401 characters/],
  ["daily", /“daily” does not say/],
  ["mon,wde at 1:00", /“wde” is not a day/],
  ["daily at 24:00", /“24:00” after “at”/],
  ["daily at 3", /“3” after “at”/],
  ["daily at 3pm until 13pm", /“13pm” after “until”/],
  ["daily at 3pm until", /after “until” is missing/],
  ["cron 30 25 * * *", /Field 2 of the cron, the hour, cannot be “25”/],
  ["0 0 L * *", /Field 3/],
  ["0 0 * * xyz", /Field 5/],
  ["0 30 1 * * mon", /5 fields.* has 6/],
  ["30 1 * * Europe/Berlin", /5 fields.* has 4/],
  ["hourly Europe/Lisbn", /Unknown time zone “Europe\/Lisbn”.*Europe\/Lisbon/],
  ["daily at 3pm CST", /“CST” is an abbreviation/],
  ["CRON_TZ=UTC 0 1 * * * Asia/Tokyo", /several zones/],
  ["0 0 31 2 *", /never comes/],
  ["every 4m", /at least 5 minutes/],
  ["1,58 0,23 * * *", /at 23:58 and again at 00:01/],
  ["every 45m", /does not divide/],
  ["every 0m", /does not divide/],
  ["hourly until 06:00", /“until 06:00” reaches the next start at 02:00/],
  ["mon,thu,fri at 6:00 until 6:00", /reaches the next start/],
] as const)
  test(`“${text.slice(0, 40)}” is refused with its place`, () => {
    const read = readTiming(text, here);
    assert.ok(isRefusal(read));
    assert.equal(read.code, "bad-argument");
    assert.match(`${read.message} ${read.hint}`, says);
  });

test("the words name the zone and read back as the same, whatever the default zone", () => {
  const zones = ["UTC", "europe/berlin", "Asia/Kolkata", "America/Argentina/Salta", "Etc/GMT+5", "Japan", "+02:00"];
  const anyZone = fc.constantFrom(...zones, "CET", "EST");
  const days = fc.shuffledSubarray([...weekdays], { minLength: 1 });
  const starts = fc
    .tuple(days, fc.nat(23), fc.integer({ min: 10, max: 59 }), fc.constantFrom("", "until 6am"))
    .chain(([on, hour, minute, until]) =>
      fc.constantFrom(
        `${on} at ${hour}:${minute} ${until}`,
        `${minute} ${hour} * * ${on} ${until}`,
        "every 5m",
        "every 1h",
        "every 24h",
      ),
    );
  fc.assert(
    fc.property(starts, fc.constantFrom("", "", "", ...zones), anyZone, anyZone, (text, named, zone, other) => {
      const read = readTiming(`${text} ${named}`, { ...here, zone });
      assert.ok(!isRefusal(read));
      assert.ok(read.words.includes(read.zone));
      assert.deepEqual(readTiming(read.words, { ...here, zone: other }), read);
    }),
    { numRuns: runs(200) },
  );
});

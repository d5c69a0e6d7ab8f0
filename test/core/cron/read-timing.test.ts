// Tests parsing of typed schedule times.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { repeatText } from "../../../src/changes/display/runbook.ts";
import { nextFiveTimes } from "../../../src/commands/runbooks/schedules/repeat.ts";
import { undoTime } from "../../../src/core/cron/undo-time.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { weekdays } from "../../../src/core/time/weekdays.ts";
import { readTiming } from "../../../src/features/runbooks/model/timing/read-timing.ts";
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
  ["fri at 20:00 until mon 07:00", "0 20 * * 5", "fri at 20:00 UTC until mon at 07:00"],
  ["Friday 8pm until Monday 7am Asia/Tokyo", "0 20 * * 5", "fri at 20:00 Asia/Tokyo until mon at 07:00"],
  ["mon-fri 20:00 utc until mon-fri at 7:00", "0 20 * * 1-5", "weekdays at 20:00 UTC until weekdays at 07:00"],
  ["daily at 20:00 until daily at noon", "0 20 * * *", "daily at 20:00 UTC until 12:00"],
  ["weekly on tue at 4:00", "0 4 * * 2", "tue at 04:00 UTC"],
  ["monthly at 03:00", "0 3 1 * *", "monthly on day 1 at 03:00 UTC"],
  ["every month on the 15th at 3 pm Europe/Berlin", "0 15 15 * *", "monthly on day 15 at 15:00 Europe/Berlin"],
  ["@daily", "0 0 * * *", "daily at 00:00 UTC"],
  ["cron @weekly Europe/Berlin", "0 0 * * 0", "sun at 00:00 Europe/Berlin"],
  ["@every 2h UTC", "0 */2 * * *", "every 2h UTC"],
  ["tomorrow at 03:00", "0 3 6 1 *", "once on 2026-01-06 at 03:00 UTC"],
  ["tomorrow 03:00 America/Chicago until 5am", "0 3 5 1 *", "once on 2026-01-05 at 03:00 America/Chicago until 05:00"],
  ["tonight at 2am America/Chicago", "0 2 5 1 *", "once on 2026-01-05 at 02:00 America/Chicago"],
  ["2026-02-01 at 09:30", "30 9 1 2 *", "once on 2026-02-01 at 09:30 UTC"],
  ["CRON_TZ=Asia/Tokyo 0 0 29 2 *", "0 0 29 2 *", "cron 0 0 29 2 * Asia/Tokyo"],
] as const)
  test(`“${text}” is ${words}`, () => {
    assert.partialDeepStrictEqual(readTiming(text, here), { cron, words });
    assert.deepEqual(readTiming(words, here), readTiming(text, here));
  });

test("“until” with days waits for the next of them", () => {
  const timing = readTiming("weekdays at 20:00 until weekdays at 07:00", here);
  assert.ok(!isRefusal(timing));
  assert.equal(undoTime(timing, Date.UTC(2026, 0, 8, 20)), Date.UTC(2026, 0, 9, 7));
  assert.equal(undoTime(timing, Date.UTC(2026, 0, 9, 20)), Date.UTC(2026, 0, 12, 7));
});

for (const [text, note] of [
  ["weekdays at 20:00 until 07:00", /It also goes back on Saturday at 07:00.*“until weekdays at 07:00”/],
  ["weekdays at 20:00 until weekdays at 07:00", /missed\.$/],
  ["weekdays at 01:00 until 07:00", /missed\.$/],
  ["daily at 20:00 until 07:00", /missed\.$/],
] as const)
  test(`the card of “${text}” says whether it goes back on a day without a start`, () => {
    const timing = readTiming(text, here);
    assert.ok(!isRefusal(timing));
    const repeat = { timing, endsAt: Date.UTC(2026, 2), missed: "skip", except: null } as const;
    assert.match(repeatText(repeat, nextFiveTimes(repeat, [], here.now)).join(""), note);
  });

for (const [text, says] of [
  ["", /has no times/],
  ["x".repeat(401), /401 characters/],
  ["daily", /“daily” does not say/],
  ["mon,wde at 1:00", /“wde” is not a day/],
  ["tonight at 9:30", /09:30 is in the morning/],
  ["tomorrow at midnight", /could be the start or the end/],
  ["2026-02-01 at midnight", /could be the start or the end/],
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
  ["monthly on the 31st at 3:00", /“31st” is not a day that every month has/],
  ["monthly on the last day at 3:00", /“last” is not a day that every month has/],
  ["2026-02-30 at 3:00", /no day 2026-02-30/],
  ["2026-13-01 at 3:00", /no day 2026-13-01/],
  ["today at 00:00", /has passed/],
  ["2027-01-06 at 3:00", /too far ahead/],
  ["daily at 20:00 until mon 07:00", /“until mon at 07:00” reaches the next start/],
  ["fri at 20:00 until mno 07:00", /“mno” is not a day/],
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

test("the words name the zone and read back as the same, whatever the default zone", async () => {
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
  await fc.assert(
    fc.property(starts, fc.constantFrom("", "", "", ...zones), anyZone, anyZone, (text, named, zone, other) => {
      const read = readTiming(`${text} ${named}`, { ...here, zone });
      assert.ok(!isRefusal(read));
      assert.ok(read.words.includes(read.zone));
      assert.deepEqual(readTiming(read.words, { ...here, zone: other }), read);
    }),
    { numRuns: runs(200) },
  );
});

// Tests that a single weekday may be written without a list.
import assert from "node:assert/strict";
import { test } from "node:test";
import { weekly } from "../../src/config/kinds.ts";
import { readSetting } from "../../src/core/config/settings.ts";

test("`days: fri` is `days: [fri]`", () => {
  const hours = { from: "16:00", until: "24:00" };
  const [one, list] = ["fri", ["fri"]].map((days) => readSetting(weekly, { days, ...hours }));
  assert.deepEqual(one, list);
  assert.deepEqual(one, { days: [5], fromMinute: 960, untilMinute: 1_440 });
});

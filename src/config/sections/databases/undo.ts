// Defines whether a database's writes can be undone, and for how long.

import * as s from "../../../core/config/settings.ts";
import { hourMs, minuteMs } from "../../../core/time/duration.ts";
import { checkThat } from "../../checks.ts";

const maxKeepMs = 30 * 24 * hourMs;

const checkKeep = checkThat((written) => {
  const ms = s.readSetting(s.duration(""), written);
  return ms >= minuteMs && ms <= maxKeepMs;
}, "Write at least 1m, and at most 30d.");

export const undo = s.object("With it, the bot saves the rows before and after each write, for an undo.", ["keepFor"], {
  keepFor: s.duration("How long it keeps them, encrypted.", { examples: ["24h"], check: checkKeep }),
});

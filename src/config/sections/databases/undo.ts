// Defines whether a database's writes can be undone, and for how long.

import * as s from "../../../core/config/settings.ts";
import { isJsonObject } from "../../../core/json/json.ts";
import { hourMs, minuteMs } from "../../../core/time/duration.ts";
import { checkThat } from "../../checks.ts";

const defaultKeepMs = 24 * hourMs;
const maxKeepMs = 30 * 24 * hourMs;

const checkKeep = checkThat((written) => {
  const ms = s.readSetting(s.duration(""), written);
  return ms >= minuteMs && ms <= maxKeepMs;
}, "Write at least 1m, and at most 30d.");

const saving = s.object("", ["keepFor"], {
  keepFor: s.duration("How long it keeps them, encrypted.", { examples: ["7d"], check: checkKeep }),
});

/** Null stands for `false`. */
export const undo = s.kind({ ...saving, type: ["boolean", "object"] }, (written) => {
  if (isJsonObject(written)) return s.readSetting(saving, written);
  return written === true ? { keepForMs: defaultKeepMs } : null;
})("The bot saves the rows before and after each write for 24 hours, for an undo. `false` turns that off.", {
  default: true,
});

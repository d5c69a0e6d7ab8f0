// Defines the flags that say when a schedule repeats.

import { usagePart } from "../../../core/hint.ts";
import type { Repeat } from "../../../core/records/planned-runbook.ts";
import type { Refusal } from "../../../core/refusal.ts";
import { refuse } from "../../../core/refusal.ts";
import { flag, parsedFlag } from "../../../core/verbs/params.ts";

export const maxDays = 90;

export const defaultDays = 30;

export const repeatFlags = {
  ends: flag({
    usage: "END",
    summary: `its last day, or a duration: at most ${maxDays}d, by default ${defaultDays}d`,
  }),
  missed: parsedFlag({ usage: "skip|catch-up", summary: "what it does after an outage; by default skip" }, readMissed),
  except: flag({ usage: "CALENDAR", summary: "a calendar of the policy, on whose days it does not act" }),
};

function readMissed(text: string): Repeat["missed"] | Refusal {
  const word = text.toLowerCase();
  if (word === "skip" || word === "catch-up") return word;
  return refuse("bad-argument", `--missed must be skip or catch-up, not “${text}”.`, usagePart("help schedule"));
}

// The flags that verbs which edit a workload share: `for`, `--via` and `--undo-if-worse`.

import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { dayMs, minuteMs } from "../../../core/time/duration.ts";
import { onOff, parsedFlag, withKeyword } from "../../../core/verbs/params.ts";
import { readDuration } from "../../../core/verbs/read-args.ts";
import type { Via } from "../../../core/verbs/via.ts";

const readVia = (text: string): Via | Refusal =>
  text === "helm" || text === "cluster"
    ? text
    : refuse(
        "bad-argument",
        `--via takes helm or cluster, not “${text}”.`,
        "--via helm upgrades the Helm release. --via cluster changes only the object.",
      );

export const viaFlag = parsedFlag(
  { usage: "helm|cluster", summary: "for what Helm owns: upgrade its release, or change only the object" },
  readVia,
);

/** `rollback` does not take it: a revision that somebody has left is bad, even if its pods are ready. */
export const undoIfWorseFlag = onOff("approve its undo too; the bot runs that by itself if things get worse");

function readLength(text: string): number | Refusal {
  const ms = readDuration(text.toLowerCase());
  if (isRefusal(ms) || (ms >= minuteMs && ms <= 7 * dayMs)) return ms;
  const hint = ms < minuteMs ? "For example: for 15m" : "For longer, leave out “for”, and change it back yourself.";
  return refuse("bad-argument", `A change for a time lasts from 1m to 7d, not ${text}.`, hint);
}

/** A verb that edits lists this as `for`. Dispatch then plans the return from the verb's edits. */
export const forFlag = withKeyword(
  "for",
  parsedFlag({ usage: "DURATION", summary: "how long, up to 7d; the bot then sets the old values again" }, readLength),
);

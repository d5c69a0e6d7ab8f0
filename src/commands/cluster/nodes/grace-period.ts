// Reads and describes `drain --grace-period`.

import { counted } from "../../../core/text/plural.ts";
import { parsedFlag, wholeNumber } from "../../../core/verbs/params.ts";

const summary = "the seconds that each pod gets to stop; -1 keeps its own, and 0 is a forced deletion";
const readSeconds = wholeNumber({ usage: "--grace-period", summary, min: 0, max: 3_600 });

export const gracePeriodFlag = parsedFlag({ usage: "N", summary }, (text) =>
  text === "-1" ? undefined : readSeconds(text),
);

export const gracePeriodLine = (seconds: number): string =>
  `Each pod gets ${counted(seconds, "second")} to stop, instead of its own grace period.`;

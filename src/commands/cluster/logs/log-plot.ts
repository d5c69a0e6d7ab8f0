// Plots log lines per minute when a search finds a burst.
import type { Attachment } from "../../../core/messages/message.ts";
import { plotFile } from "../../../core/messages/plot-file.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import type { FoundLogs } from "./found-logs.ts";
import { riseIn } from "./log-rise.ts";

/** Returns no plot if the rate was steady, because a flat line adds nothing to the count. */
export function burstPlot({ perMinute, sought, where, zone }: FoundLogs): readonly Attachment[] {
  const rise = perMinute === null ? null : riseIn(perMinute);
  if (perMinute === null || rise === null) return [];
  const { fromMs, untilMs, text, level } = sought;
  const title = `Lines a minute${level === null ? "" : ` of level ${level}`}${text === "" ? "" : ` with “${text}”`}, ${where}`;
  // The last minute is not over: with fewer lines so far, it would look like the end of the burst.
  const isShort = fromMs + perMinute.length * minuteMs > untilMs && (perMinute.at(-1) ?? 0) < (perMinute.at(-2) ?? 0);
  const counts = isShort ? perMinute.slice(0, -1) : perMinute;
  const points = counts.map((count, minute) => [fromMs + minute * minuteMs, count] as const);
  const moments = [{ atMs: fromMs + rise.minute * minuteMs, says: "they rise" }];
  const series = [{ name: where, points }];
  return [
    plotFile(
      { title, unit: "", fromMs, untilMs, zone, moments, bounds: [], series },
      `The plot of ${where} can't be drawn. The answer has its figures.`,
    ),
  ];
}

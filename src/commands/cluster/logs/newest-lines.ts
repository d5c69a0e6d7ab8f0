// Merges the lines of many logs by time, and holds only the newest ones.

import { logLimits } from "./params.ts";
import type { LogLine } from "./read-source.ts";

export interface MergedLine {
  readonly text: string;
  /** Names its source. */
  readonly label: string;
  readonly micros: number;
}

/** The sort is stable, so the lines of one source stay in their order. */
const byTime = (a: MergedLine, b: MergedLine): number =>
  a.micros - b.micros || Number(a.label > b.label) - Number(a.label < b.label);

const toMicros = (stamp: string): number =>
  Date.parse(stamp) * 1_000 + Number(/\.\d{3}(\d{1,3})/.exec(stamp)?.[1]?.padEnd(3, "0") ?? 0) || 0;

const sizeOf = ({ text, label }: MergedLine): number => text.length + label.length + 1;

export function collectNewest(maxLines: number) {
  let held: readonly MergedLine[] = [];
  /** Nothing older may come in, or the lines would have a gap. */
  let newestDropped: MergedLine | undefined;
  return {
    lines: () => held,
    add(label: string, lines: readonly LogLine[]): void {
      const all = [...held];
      let micros = 0;
      for (const { text, stamp } of lines) {
        // Standard output and standard error are stamped separately, and a clock can go back.
        micros = Math.max(micros, toMicros(stamp));
        const line = { text, label, micros };
        // A slice of a string would keep its whole log in memory.
        if (!newestDropped || byTime(line, newestDropped) > 0)
          all.push({ ...line, text: Buffer.from(text).toString() });
      }
      all.sort(byTime);
      let size = 0;
      const last = all.findLastIndex((line, at) => {
        size += sizeOf(line);
        return size > logLimits.bytes || all.length - at > maxLines;
      });
      newestDropped = all[last] ?? newestDropped;
      held = all.slice(last + 1);
    },
  };
}

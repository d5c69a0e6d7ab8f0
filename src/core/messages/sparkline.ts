// Draws a series of numbers as a short sparkline of bar characters.

const bars = [..."▁▂▃▄▅▆▇█"];
const maxBars = 12;

interface Scale {
  readonly low: number;
  readonly high: number;
  /** The last character shows the last value alone, so that a recovery is seen at once. */
  readonly endsWithLast?: boolean;
}

/** Each character shows the highest value of its interval, so that no peak is lost. */
export function formatSparkline(all: readonly number[], { low, high, endsWithLast = false }: Scale): string {
  const [values, last] = endsWithLast ? [all.slice(0, -1), all.slice(-1)] : [all, []];
  const count = Math.min(maxBars - last.length, values.length);
  const parts = Array.from({ length: count }, (_, index) =>
    Math.max(
      ...values.slice(Math.floor((index * values.length) / count), Math.floor(((index + 1) * values.length) / count)),
    ),
  );
  const height = (value: number): number => (high === low ? 0 : ((value - low) / (high - low)) * (bars.length - 1));
  return [...parts, ...last].map((value) => bars[Math.round(height(value))] ?? "").join("");
}

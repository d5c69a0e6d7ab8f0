// Draws a series of numbers as a short sparkline of bar characters.

const bars = [..."▁▂▃▄▅▆▇█"];
const maxBars = 12;

/** Each character shows the highest value of its interval, so that no peak is lost. */
export function formatSparkline(
  values: readonly number[],
  { low, high }: { readonly low: number; readonly high: number },
): string {
  const count = Math.min(maxBars, values.length);
  const parts = Array.from({ length: count }, (_, index) =>
    Math.max(
      ...values.slice(Math.floor((index * values.length) / count), Math.floor(((index + 1) * values.length) / count)),
    ),
  );
  const height = (value: number): number => (high === low ? 0 : ((value - low) / (high - low)) * (bars.length - 1));
  return parts.map((value) => bars[Math.round(height(value))] ?? "").join("");
}

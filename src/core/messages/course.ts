// Numbers over time as one short line of bars.

const bars = [..."▁▂▃▄▅▆▇█"];
const barsMost = 12;

/** A character for each part of the time: the highest in it, so that no peak is lost. */
export function course(
  values: readonly number[],
  { low, high }: { readonly low: number; readonly high: number },
): string {
  const count = Math.min(barsMost, values.length);
  const parts = Array.from({ length: count }, (_, index) =>
    Math.max(
      ...values.slice(Math.floor((index * values.length) / count), Math.floor(((index + 1) * values.length) / count)),
    ),
  );
  const height = (value: number): number => (high === low ? 0 : ((value - low) / (high - low)) * (bars.length - 1));
  return parts.map((value) => bars[Math.round(height(value))] ?? "").join("");
}

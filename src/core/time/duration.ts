// Holds the units of time in milliseconds, and formats durations.

export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;

/** Milliseconds per unit, keyed by the letter that people type after a number. */
const unitMs = { s: 1_000, m: minuteMs, h: hourMs, d: dayMs } as const;

/** `90m` or `1h30m`: each unit at most once, the longest first. It matches "" too, because RE2 has no lookahead. */
export const durationPattern = "^([0-9]{1,6}d)?([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$";
const durationForm = new RegExp(durationPattern);

/** Returns milliseconds, or null if the text is not a duration. */
export function parseDuration(text: string): number | null {
  if (text === "" || !durationForm.test(text)) return null;
  const parts = [...text.matchAll(/(\d+)(\D)/g)];
  return parts.reduce((ms, [, count, unit]) => ms + Number(count) * unitMs[unit as keyof typeof unitMs], 0);
}

/** Exact to the second, the longest unit first: `45s`, `1m30s`, `2h`, `1d12h`. */
export function formatDuration(ms: number): string {
  let left = Math.max(0, Math.floor(ms / 1_000)) * 1_000;
  let text = "";
  for (const unit of ["d", "h", "m", "s"] as const) {
    const count = Math.floor(left / unitMs[unit]);
    left -= count * unitMs[unit];
    if (count > 0) text += `${count}${unit}`;
  }
  return text === "" ? "0s" : text;
}

/** One argument that `readDuration` parses back: whole hours, else whole minutes, else seconds. */
export function formatDurationArg(ms: number): string {
  const unit = (["h", "m"] as const).find((name) => ms % unitMs[name] === 0) ?? "s";
  return `${Math.floor(ms / unitMs[unit])}${unit}`;
}

/** The longest unit alone, rounded down: `45 s`, `5 min`, `47 h`, `2 days`. */
export function formatDurationInOneUnit(ms: number): string {
  if (ms >= 2 * dayMs) return `${Math.floor(ms / dayMs)} days`;
  if (ms >= hourMs) return `${Math.floor(ms / hourMs)} h`;
  return ms >= minuteMs ? `${Math.floor(ms / minuteMs)} min` : `${Math.max(0, Math.floor(ms / 1_000))} s`;
}

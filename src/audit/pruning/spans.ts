// Ranges of audit record numbers (first and last), which a pruning uses to name its records.
export type Span = readonly [first: number, last: number];

/** The numbers must be in ascending order. */
export function toSpans(numbers: Iterable<number>): readonly Span[] {
  const spans: [number, number][] = [];
  for (const number of numbers) {
    const lastSpan = spans.at(-1);
    if (lastSpan !== undefined && lastSpan[1] === number - 1) lastSpan[1] = number;
    else spans.push([number, number]);
  }
  return spans;
}

export function countInSpans(spans: readonly Span[]): number {
  return spans.reduce((sum, [first, last]) => sum + last - first + 1, 0);
}

export function* spanNumbers(spans: readonly Span[]): Generator<number> {
  for (const [first, last] of spans) for (let number = first; number <= last; number += 1) yield number;
}

/** Subtracts `others`, in any order, from `spans`, which must be ascending. */
export function subtractSpans(spans: readonly Span[], others: readonly Span[]): readonly Span[] {
  const sorted = others.toSorted(([a], [b]) => a - b);
  const remaining: Span[] = [];
  let next = 0;
  for (const [first, last] of spans) {
    let from = first;
    // Entries of `others` that end before this span can be skipped for good, since `spans` is ascending.
    while (next < sorted.length && (sorted[next]?.[1] ?? 0) < from) next += 1;
    for (let index = next; index < sorted.length && from <= last; index += 1) {
      const [start, end] = sorted[index] ?? [last + 1, last];
      if (start > last) break;
      if (start > from) remaining.push([from, start - 1]);
      from = Math.max(from, end + 1);
    }
    if (from <= last) remaining.push([from, last]);
  }
  return remaining;
}

export function spanText([first, last]: Span): string {
  return first === last ? String(first) : `${first}-${last}`;
}

/** Returns null unless the texts are spans as `spanText` writes them, ascending and with gaps between them. */
export function parseSpans(texts: readonly unknown[]): readonly Span[] | null {
  const spans: Span[] = [];
  for (const text of texts) {
    const [, first = "", last = first] = /^(0|[1-9][0-9]{0,15})(?:-([1-9][0-9]{0,15}))?$/.exec(String(text)) ?? [];
    const span: Span = [Number(first), Number(last)];
    const before = spans.at(-1)?.[1] ?? -2;
    if (first === "" || span[1] < span[0] || spanText(span) !== text || span[0] <= before + 1) return null;
    spans.push(span);
  }
  return spans;
}

// Replaces the parts of a text where secrets were found.

export interface Span {
  readonly start: number;
  readonly end: number;
}

/** The spans come in the text's order. One that overlaps the one before is cut. */
export function maskSpans(text: string, spans: Iterable<Span>, mask: (secret: string) => string): string {
  let [shown, from] = ["", 0];
  for (const { start, end } of spans) {
    const begin = Math.max(start, from);
    if (end <= begin) continue;
    shown += text.slice(from, begin) + mask(text.slice(begin, end));
    from = end;
  }
  return shown + text.slice(from);
}

/** What a sticky pattern matches at this position; "" if nothing. */
export function matchAt(pattern: RegExp, text: string, position: number): string {
  pattern.lastIndex = position;
  return pattern.exec(text)?.[0] ?? "";
}

/** Where a global pattern next matches; the text's end if nowhere. */
export function nextMatch(pattern: RegExp, text: string, from: number): number {
  pattern.lastIndex = from;
  return pattern.exec(text)?.index ?? text.length;
}

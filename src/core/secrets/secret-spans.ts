// Replaces the parts of a text where secrets were found.

export interface Span {
  readonly start: number;
  readonly end: number;
}

/** The spans come in the text's order. One that overlaps the one before is cut. */
export function maskSpans(text: string, spans: Iterable<Span>, mask: (secret: string) => string): string {
  let [masked, from] = ["", 0];
  for (const { start, end } of spans) {
    const begin = Math.max(start, from);
    if (end <= begin) continue;
    masked += text.slice(from, begin) + mask(text.slice(begin, end));
    from = end;
  }
  return masked + text.slice(from);
}

/** Returns what a sticky pattern matches at this position, or "". */
export function matchAt(pattern: RegExp, text: string, position: number): string {
  pattern.lastIndex = position;
  return pattern.exec(text)?.[0] ?? "";
}

/** Returns the index at which a global pattern next matches, or the text's length. */
export function nextMatch(pattern: RegExp, text: string, from: number): number {
  pattern.lastIndex = from;
  return pattern.exec(text)?.index ?? text.length;
}

/** `nextMatch` with a cache, so that many values on one long line don't each search for its end. */
export function matchFinder(text: string): (pattern: RegExp, from: number) => number {
  const searched = new Map<string, Span>();
  return (pattern, start) => {
    const last = searched.get(pattern.source);
    if (last !== undefined && last.start <= start && start <= last.end) return last.end;
    const end = nextMatch(pattern, text, start);
    searched.set(pattern.source, { start, end });
    return end;
  };
}

// Finds what an XML element with a secret's name holds in other elements: `<password><value>X</value></password>`.
import { certaintyOf } from "./named-values.ts";
import { matchAt, type Span } from "./secret-spans.ts";

const parentTag = /<((?:[\w.-]{1,40}:)?([\w.-]{1,80}))(?:\s[^<>]{0,200})?(?<!\/)>(?=(?:\s|\\[nrt]){0,200}<[A-Za-z])/g;
/** Keeps the time linear where many tags are never closed. */
const maxContentLength = 4_000;

export function* nestedElementSpans(text: string): Iterable<Span> {
  let hidden = 0;

  for (const { 0: tag, 1: tagName = "", 2: name = "", index } of text.matchAll(parentTag)) {
    if (index < hidden) continue;

    const certainty = certaintyOf(name);
    if (certainty === null || certainty === "possible") continue;

    const start = index + tag.length;
    const length = contentLength(text, start, tagName);
    if (length === 0) continue;

    hidden = start + length;
    yield { start, end: hidden };
  }
}

function contentLength(text: string, start: number, tagName: string): number {
  const length = text.slice(start, start + maxContentLength).indexOf(`</${tagName}>`);
  if (length !== -1) return length;

  // The line was cut. With a space before the next tag, it is a command's usage: `login <password> <host>`.
  return matchAt(/<[^\n]*/y, text, start).length;
}

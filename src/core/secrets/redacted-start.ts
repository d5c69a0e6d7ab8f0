// Redacts the start of a long text without reading all of it.

/** Redaction recognises a secret within this many characters of its start. */
const marginLength = 4_096;
const maxWindowLength = 65_536;

/**
 * `clean` redacts. If `isWhole` is true it saw the whole text, and the result may be longer than `maxLength`. A secret
 * that the window cuts in half is not recognised, so the end of a cleaned window is never returned.
 */
export function redactedStart(
  text: string,
  maxLength: number,
  clean: (text: string) => string,
): { readonly start: string; readonly isWhole: boolean } {
  for (let window = 2 * maxLength + marginLength; window < text.length; window *= 2) {
    const safe = clean(text.slice(0, window)).slice(0, -marginLength);
    if (safe.length >= maxLength || window >= maxWindowLength)
      return { start: safe.slice(0, maxLength), isWhole: false };
  }
  return { start: clean(text), isWhole: true };
}

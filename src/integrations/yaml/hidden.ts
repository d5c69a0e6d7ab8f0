// Finds invisible characters in a manifest's text, which could mislead the people who read it.

/** Matches control and format characters (zero-width, bidirectional: CVE-2021-42574), lone surrogates and separators. */
const hiddenPattern = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u;

/** The first such character, as `U+202E`, or null. */
export function findHiddenCharacter(text: string): string | null {
  const found = hiddenPattern.exec(text)?.[0]?.codePointAt(0);
  return found === undefined ? null : `U+${found.toString(16).toUpperCase().padStart(4, "0")}`;
}

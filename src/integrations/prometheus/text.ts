// Quotes and escapes text for PromQL, so that any content stays one string.

type Quote = '"' | "'";

/** Source: prometheus/util/strutil, `Unquote`: within one kind of quotes, the other must not be escaped. */
export function escapeText(text: string, quote: Quote): string {
  return text
    .toWellFormed()
    .replaceAll(/["'\\\p{Cc}]/gu, (char) =>
      char === quote || char === "\\"
        ? `\\${char}`
        : char === '"' || char === "'"
          ? char
          : `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`,
    );
}

export const quote = (text: string): string => `"${escapeText(text, '"')}"`;

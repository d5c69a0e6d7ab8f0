// Removes values and comments from a query's SQL, so that people may see it.

import { redact } from "../../core/secrets/secrets.ts";
import { oneLine } from "../../core/text/one-line.ts";

/** Engines take a megabyte. What is cut off inside a quote counts as a quote that never ends. */
const maxReadLength = 4_000;
const maxShownLength = 300;

/** Whichever opens first, up to its end or the text's. A doubled quote reads as two quoted pieces in a row. */
const quoted = /(?:'[^']*'?)+|(?:"[^"]*"?)+|`[^`]*`?|\$\$[\s\S]*?(?:\$\$|$)|--[^\r\n]*|\/\*[\s\S]*?(?:\*\/|$)/g;
const plainName = /^"[A-Za-z_][\w$]{0,127}"$/;
const number = /(?<![\p{L}\p{N}_$])\d[\w.]*/gu;

export function shapeOf(sql: string): string {
  const bare = sql.slice(0, maxReadLength).replace(quoted, (piece) => {
    if (piece.startsWith("--") || piece.startsWith("/*")) return " ";
    return plainName.test(piece) ? piece : "?";
  });
  // Redacts before numbers are removed: a token without its digits matches no pattern.
  return oneLine(redact(bare).replace(number, "?") + (sql.length > maxReadLength ? " …" : ""), maxShownLength);
}

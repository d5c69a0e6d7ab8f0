// Redacts a query's values one by one, and makes their invisible characters visible.

import { isHarmless, isPlainName, secretCertainty } from "../../../core/secrets/secret-names.ts";
import type { SqlRows } from "../../../core/sql/output.ts";
import { visibleLines } from "../../../core/text/visible.ts";
import { withoutColours } from "../../../core/text/without-colours.ts";
import { hideSecrets } from "../../../dispatch/api/output.ts";

/** The ids of built-in types are the same in every release. Source: PostgreSQL's pg_type.dat. */
export const typeOids = { money: 790, timestamptz: 1184, timestamptzArray: 1185, tstzrange: 3910 } as const;
/** Booleans, numbers, dates, times and intervals: the server writes them, so they hold no secret and no odd character. */
const plainTypes = new Set([16, 20, 21, 23, 26, 700, 701, 790, 1082, 1083, 1114, 1184, 1186, 1266, 1700]);

type Column = SqlRows["columns"][number];

export const isPlainType = ({ typeOid }: Column): boolean => plainTypes.has(typeOid);

/** Nearly all columns are clean, and one look at their values as lines is several times cheaper than one at each. */
export function isColumnClean(
  column: Column,
  values: () => readonly unknown[],
  ownSecrets: readonly string[],
): boolean {
  if (isPlainType(column)) return true;
  if (secretCertainty(column.name) !== "never") return false;
  const lines = values().join("\n");
  return escapeValue(lines, 0) === lines && hideSecrets(lines, ownSecrets) === lines;
}

export const hiddenByName = "[redacted: assigned secret]";

/** A column's name marks its values as a variable's name does: `password`, `api_key`. */
export function createRedactor({ name }: Pick<Column, "name">, ownSecrets: readonly string[]): (v: string) => string {
  const certainty = secretCertainty(name);
  return (value) => {
    const isMarked =
      certainty !== "never" && !isHarmless(value) && !(certainty === "when-random" && isPlainName(value));
    if (isMarked) return hiddenByName;
    // A colour inside a secret would hide it from the patterns.
    const plain = value.includes("\x1b") ? withoutColours(value) : value;
    const hidden = hideSecrets(plain, ownSecrets);
    if (hidden !== plain) return hidden;
    return plain === value ? value : hideSecrets(value, ownSecrets);
  };
}

const notPlainAscii = /[^ -~\t\r\n]/;
const escaped = /(?![\t\r\n])[\p{Cc}\p{Cf}]/gu;
const escapeLength = 6;

/** Tabs and line ends stay. Returns null if the escapes alone would be longer than `room`, without building them. */
export function escapeValue(value: string, room: number): string | null {
  if (!notPlainAscii.test(value)) return value;
  if (value.length * escapeLength > room && countEscapes(value) * escapeLength > room) return null;
  return value.replace(/[^\r]+/g, (part) => visibleLines(part));
}

function countEscapes(value: string): number {
  let count = 0;
  while (escaped.test(value)) count += 1;
  return count;
}

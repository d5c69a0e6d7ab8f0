// Parses one Trino or Presto query from the coordinator's BasicQueryInfo.
import { at, type Json, textAt } from "../../core/json/json.ts";
import { redactLog } from "../../core/secrets/secrets.ts";
import { oneLine } from "../../core/text/one-line.ts";

export interface Query {
  readonly id: string;
  readonly isQueued: boolean;
  readonly user: string;
  /** `SELECT`, `INSERT`, …; "" where the engine does not tell. */
  readonly type: string;
  /** Its resource group; "" before it has one. */
  readonly group: string;
  /** The time since it was submitted. */
  readonly elapsedMs: number;
  readonly queuedMs: number;
  readonly cpuMs: number;
  readonly memoryBytes: number;
  /** Returns the SQL without its values. Computed on demand, since few of many are shown. */
  readonly shape: () => string;
}

/** QueryId.java */
export const isQueryId = (text: string): boolean => /^[_a-z0-9]{1,64}$/.test(text);

/** airlift's Duration and DataSize: `499.58us`, `1.50m`, `261B`, `1.20GB`. */
const msPer = new Map(Object.entries({ ns: 1e-6, us: 1e-3, ms: 1, s: 1e3, m: 6e4, h: 3.6e6, d: 8.64e7 }));
const bytesPer = new Map(["B", "kB", "MB", "GB", "TB", "PB"].map((unit, power) => [unit, 1024 ** power]));

function parseAmount(written: Json | undefined, units: ReadonlyMap<string, number>): number {
  const [, value, unit = ""] = /^(\d{1,20}(?:\.\d{1,20})?) ?([A-Za-z]{1,2})$/.exec(textAt(written)) ?? [];
  return Number(value) * (units.get(unit) ?? Number.NaN);
}

/** Returns null if it can't be parsed, because a guess would make a full queue look empty. */
export function parseQuery(info: Json, queuedStates: readonly string[]): Query | null {
  const stat = (name: string) => at(info, "queryStats", name);
  const numbers = {
    elapsedMs: parseAmount(stat("elapsedTime"), msPer),
    queuedMs: parseAmount(stat("queuedTime"), msPer),
    cpuMs: parseAmount(stat("totalCpuTime"), msPer),
    memoryBytes: parseAmount(stat("userMemoryReservation"), bytesPer),
  };
  const id = textAt(info, "queryId");
  if (!isQueryId(id) || Object.values(numbers).some(Number.isNaN)) return null;
  const group = [at(info, "resourceGroupId") ?? []].flat().map((part) => textAt(part));
  return {
    id,
    isQueued: queuedStates.includes(textAt(info, "state")),
    ...numbers,
    user: oneLine(textAt(info, "session", "user"), 80),
    type: oneLine(textAt(info, "queryType"), 30),
    group: oneLine(group.join("."), 80),
    shape: () => stripValues(textAt(info, "query")),
  };
}

/** Engines accept up to a megabyte. A quote that is cut off counts as unterminated. */
const maxReadLength = 4_000;
const maxShownLength = 300;

/** Matches a quote or comment up to its end, or the end of the text. A doubled quote reads as two quoted pieces in a row. */
const quoted = /(?:'[^']*'?)+|(?:"[^"]*"?)+|`[^`]*`?|\$\$[\s\S]*?(?:\$\$|$)|--[^\r\n]*|\/\*[\s\S]*?(?:\*\/|$)/g;
const plainName = /^"[A-Za-z_][\w$]{0,127}"$/;
const number = /(?<![\p{L}\p{N}_$])\d[\w.]*/gu;

/**
 * Removes values and comments from a query's SQL, so that people may see it.
 * They are found by their place in the SQL, since an address or a customer's name has no shape that a filter knows.
 */
export function stripValues(sql: string): string {
  const bare = sql.slice(0, maxReadLength).replace(quoted, (piece) => {
    if (piece.startsWith("--") || piece.startsWith("/*")) return " ";
    return plainName.test(piece) ? piece : "?";
  });
  // Redacts before numbers are removed: a token without its digits matches no pattern.
  return oneLine(redactLog(bare).replace(number, "?") + (sql.length > maxReadLength ? " …" : ""), maxShownLength);
}

// Reads the CSV of a query back: a field without quotes and without text is NULL, and a guarding apostrophe goes.
import assert from "node:assert/strict";

export function readCsv(csv: string): (string | null)[][] {
  assert.equal(csv[0], "\ufeff");
  const field = /(?:"((?:[^"]|"")*)"|([^",\r\n]*))(,|\r\n)/y;
  const rows: (string | null)[][] = [];
  let row: (string | null)[] = [];
  for (field.lastIndex = 1; field.lastIndex < csv.length;) {
    const [, quoted, bare, end] = field.exec(csv) ?? assert.fail(`row ${rows.length} is malformed`);
    row.push(quoted === undefined ? bare || null : withoutGuards(quoted.replaceAll('""', '"')));
    if (end === ",") continue;
    rows.push(row);
    row = [];
  }
  return rows;
}

const withoutGuards = (text: string): string =>
  text.replace(/(?<=^|[;\r\n])'(?=['"\t\p{Zs}]*[=+\-@＝＋－＠﹦﹢﹣﹫])|^'(?='*[\t\r\n])/gu, "");

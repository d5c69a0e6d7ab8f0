// Writes CSV (RFC 4180) in which no cell can be read as a formula (OWASP, CSV injection).

/** The byte order mark makes Excel read UTF-8. */
export function csvOf(rows: readonly (readonly string[])[]): Buffer {
  return Buffer.from(`\ufeff${rows.map((row) => `${row.map(cell).join(",")}\r\n`).join("")}`);
}

/** Where the list separator is a semicolon, a spreadsheet begins a new cell after one, even inside quotes. */
function cell(text: string): string {
  const line = text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, " ");
  return `"${line.replace(/(^|[;,])(?=[\s"]*[=+\-@＝＋－＠])/g, "$1'").replaceAll('"', '""')}"`;
}

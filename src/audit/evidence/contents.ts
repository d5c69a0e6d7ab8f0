// Defines the files of an evidence bundle: an audit log excerpt, tables derived from it, and a signed manifest.
import { hash } from "node:crypto";
import type { AuditRecord } from "../../core/records/audit.ts";
import { plainTime } from "../../core/time/plain-time.ts";
import { prunedSeq } from "../entry.ts";
import { type Span, spanText, toSpans } from "../pruning/spans.ts";
import { type EvidencePeriod, evidenceControls, evidenceTables } from "./tables.ts";
import type { BundleFiles } from "./zip.ts";

/** No log has this name, so a manifest can't be mistaken for a checkpoint. */
export const bundleFormat = "countersign.dev/evidence/v1";

export interface BundleTerms extends EvidencePeriod {
  readonly control: string;
  /** Every record from `first` to `last` is there: the period, and one record on each side where the log has one. */
  readonly first: number;
  readonly last: number;
}

export interface LogExcerpt {
  readonly records: readonly AuditRecord[];
  readonly pruned: readonly Span[];
}

export function buildExcerpt(lines: readonly string[]): LogExcerpt {
  return {
    records: lines.filter((line) => prunedSeq(line) === null).map((line) => JSON.parse(line) as AuditRecord),
    pruned: toSpans(lines.flatMap((line) => prunedSeq(line) ?? [])),
  };
}

export function derivedFiles({ records, pruned }: LogExcerpt, terms: BundleTerms): BundleFiles {
  const tables = evidenceTables(records, terms);
  const names = evidenceControls.get(terms.control) ?? [];
  const endsAt = records.findLast(({ seq }) => seq <= terms.last)?.at ?? 0;
  const beginsAt = records[0]?.seq === 0 ? records[0].at : 0;
  const summary = [
    `Control: ${terms.control}. Period: from ${plainTime(terms.from)} until before ${plainTime(terms.until)}.`,
    ...names.map((name) => `Rows in ${name}.csv: ${tables[name].length - 1}`),
    pruned.length === 0
      ? "No record of the period was pruned."
      : `Pruned, and so in no table: records ${pruned.map(spanText).join(", ")}. They lie in or next to the period.`,
    ...(beginsAt > terms.from ? [`The log begins at ${plainTime(beginsAt)}, after the period does.`] : []),
    ...(endsAt < terms.until
      ? [`The signed log ends at ${plainTime(endsAt)}, before the period does. Nothing later is included.`]
      : []),
  ];
  return new Map([
    ...names.map((name) => [`${name}.csv`, toCsv(tables[name])] as const),
    ["summary.txt", Buffer.from(`${summary.join("\n")}\n`)],
  ]);
}

/** Formats the sums as `sha256sum` does. */
export const fileSums = (files: BundleFiles): string[] =>
  [...files].map(([name, data]) => `${hash("sha256", data)}  ${name}`);

export const bundleManifest = (terms: BundleTerms, files: BundleFiles): string =>
  `${[bundleFormat, JSON.stringify(terms), ...fileSums(files)].join("\n")}\n`;

/**
 * Writes CSV (RFC 4180) in which no cell can be read as a formula (OWASP, CSV injection). The byte order mark makes
 * Excel read UTF-8.
 */
export function toCsv(rows: readonly (readonly string[])[]): Buffer {
  return Buffer.from(`\ufeff${rows.map((row) => `${row.map(formatCell).join(",")}\r\n`).join("")}`);
}

/** Where the list separator is a semicolon, a spreadsheet begins a new cell after one, even inside quotes. */
function formatCell(text: string): string {
  const line = text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, " ");
  return `"${line.replace(/(^|[;,])(?=[\s"]*[=+\-@＝＋－＠])/g, "$1'").replaceAll('"', '""')}"`;
}

// Writes an incident report as Markdown. Every line needs a source, and all text is escaped here.
import { typedLine } from "../../../../core/text/one-line.ts";

export type Source =
  | { readonly record: number; readonly to?: number }
  | { readonly request: string; readonly url: string | null }
  | { readonly metric: string }
  | { readonly link: string; readonly url: string };

export type Sources = readonly [Source, ...Source[]];

export interface ReportLine {
  /** The bot's own text. It comes first, so that no user text begins a line, where it could start a block. */
  readonly label: string;
  readonly text: string;
  readonly sources: Sources;
}

export interface Section {
  readonly title: string;
  readonly lines: readonly ReportLine[];
}

/**
 * Escapes CommonMark's inline markup, and GitHub's tables, strikethrough and formulas. An underscore inside a word is
 * not markup.
 */
const escapeMarkdown = (text: string): string =>
  typedLine(text, 3_000)
    // Without the space, the escaped mark would look like an assigned secret and be redacted again.
    .replaceAll(/(?<==["']?)(?=\[redacted)/g, " ")
    .replaceAll(/[\\`*[\]<>&|~#$]|(?<![a-z\d])_|_(?![a-z\d])/gi, "\\$&");

function link(text: string, url: string | null): string {
  const href = URL.parse(url ?? "")?.href ?? "";
  if (!/^https?:/.test(href)) return escapeMarkdown(text);
  return `[${escapeMarkdown(text)}](${href.replaceAll(/[()\\`]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`)})`;
}

function formatCitation(source: Source): string {
  if ("metric" in source) return `metric ${escapeMarkdown(source.metric)}`;
  if ("request" in source) return link(`request ${source.request}`, source.url);
  if ("link" in source) return link(source.link, source.url);
  const { record, to = record } = source;
  return to === record ? `record ${record}` : `records ${record} to ${to}`;
}

function lineText({ label, text, sources }: ReportLine): string {
  return `- **${escapeMarkdown(label)}:** ${escapeMarkdown(text)} (${[...new Set(sources.map(formatCitation))].join(", ")})`;
}

export function renderMarkdown(title: string, sections: readonly Section[]): string {
  const blocks = sections
    .filter(({ lines }) => lines.length > 0)
    .map(({ title: heading, lines }) => `## ${heading}\n\n${lines.map(lineText).join("\n")}`);
  return `# ${escapeMarkdown(title)}\n\n${blocks.join("\n\n")}\n`;
}

/** Normalises the line endings and outer whitespace of an edited report, whichever editor saved it. */
export const normalizeReportText = (text: string): string => `${text.replaceAll(/\r\n?/g, "\n").trim()}\n`;

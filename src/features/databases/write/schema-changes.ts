// Words what a script did to the schema: the names of objects and of what differs in them, but no value.

import type { SchemaChange, SchemaReport } from "../../../core/sql/schema-changes.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { plural } from "../../../core/text/plural.ts";
import { visible } from "../../../core/text/visible.ts";

/** Of each kind on the card, and in all for the requester. */
const maxOnCard = 8;
const maxForRequester = 1_000;
const maxNameLength = 200;

const labels: readonly (readonly [SchemaChange["kind"], string])[] = [
  ["dropped", "Dropped"],
  ["recreated", "Dropped and created again"],
  ["created", "Created"],
  ["changed", "Changed"],
];

function formatChange({ object, aspects }: SchemaChange): string {
  const name = object.length > maxNameLength ? `${object.slice(0, maxNameLength).toWellFormed()}…` : object;
  return visible(aspects.length === 0 ? name : `${name} (${aspects.join(", ")})`);
}

function groupChanges({ comparison }: SchemaReport): readonly (readonly [string, readonly string[]])[] {
  const changes = comparison.kind === "compared" ? comparison.changes : [];
  return labels
    .map(([kind, label]) => [label, changes.filter((change) => change.kind === kind).map(formatChange)] as const)
    .filter(([, names]) => names.length > 0);
}

/** Sentences. Empty if it is unknown, which is a warning. */
export function listSchemaChanges(report: SchemaReport): readonly string[] {
  if (report.comparison.kind === "unknown") return [];
  const { otherCatalogs } = report.comparison;

  const sentences = groupChanges(report).map(([label, names]) => `${label}: ${formatList(names, maxOnCard)}.`);
  if (otherCatalogs.length > 0)
    sentences.push(`It wrote to ${formatList(otherCatalogs)}, whose rows the bot does not compare.`);
  return sentences.length > 0 ? sentences : ["Nothing in the schema was created, changed or dropped."];
}

export function listSchemaWarnings(report: SchemaReport): readonly string[] {
  const { comparison, idleBlocks, catchingBlocks, invalidIndexes } = report;
  const warnings: string[] = [];
  if (comparison.kind === "unknown") warnings.push(`Warning: what it did to the schema is unknown. ${comparison.why}`);

  if (idleBlocks.length > 0)
    warnings.push(`Warning: ${formatBlocks(idleBlocks)} changed nothing in this database's schema or rows.`);

  if (catchingBlocks.length > 0)
    warnings.push(
      `Warning: ${formatBlocks(catchingBlocks)} can catch errors, and rows that an error took back are counted too. Check the data.`,
    );

  if (invalidIndexes.length > 0) warnings.push(`Warning: ${formatInvalid(invalidIndexes)}, so no query uses it.`);
  return warnings;
}

function formatBlocks(lines: readonly number[]): string {
  const place = `${plural(lines.length, "line")} ${formatList(lines.map(String), maxOnCard)}`;
  return `the DO ${plural(lines.length, "block")} at ${place}`;
}

const formatInvalid = (names: readonly string[]): string =>
  `${names.length === 1 ? "the index" : "each of the indexes"} ${visible(formatList(names, maxOnCard))} is invalid`;

/** A line for each change, where the card has no room for all. */
export function listAllSchemaChanges(report: SchemaReport): readonly string[] {
  const groups = groupChanges(report);
  if (groups.every(([, names]) => names.length <= maxOnCard)) return [];

  const lines = groups.flatMap(([label, names]) => names.map((name) => `${label}: ${name}`));
  if (lines.length <= maxForRequester) return lines;
  return [...lines.slice(0, maxForRequester), `… and ${lines.length - maxForRequester} more`];
}

export function formatSkippedIndexes(names: readonly string[]): string {
  const advice = "Drop it with DROP INDEX CONCURRENTLY, and request this again.";
  return `It built nothing in place of an existing index, and ${formatInvalid(names)}. ${advice}`;
}

export function formatUnnamedCascade(names: readonly string[]): string {
  const what = names.length === 0 ? "objects that the card did not name" : "more than the card named";
  const list = names.length === 0 ? "" : `: ${visible(formatList(names, maxOnCard))}`;
  return `CASCADE took ${what}${list}. Request it again. If the new card does not name them either, remove them by name first.`;
}

export function formatBlockCascade(names: readonly string[]): string {
  const what = names.length === 0 ? "objects that the card did not name" : visible(formatList(names, maxOnCard));
  return `The CASCADE of a DO block may have taken ${what}. Name all that the block should remove, and leave CASCADE out.`;
}

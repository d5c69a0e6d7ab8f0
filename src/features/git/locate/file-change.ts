// Describes an edited file for a plan: its hashes, its splices, and the changed lines without secrets.
import { hash } from "node:crypto";
import { at } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { YamlNode } from "../../../core/ports/yaml-outline.ts";
import type { FileChange, Splice } from "../../../core/records/git.ts";
import { maskFields } from "../../../core/secrets/secret-fields.ts";
import { maskSpans, type Span } from "../../../core/secrets/secret-spans.ts";
import { maskText, redactedMask } from "../../../core/secrets/secrets.ts";
import { visible } from "../../../core/text/visible.ts";
import { valueIn, type WantedField } from "../../../kubernetes/locate/fields.ts";
import { listLeaves } from "../../../kubernetes/locate/leaves.ts";
import { lineEnd, lineStart } from "./new-text.ts";
import { nodeText, scalarsIn, toJson } from "./nodes.ts";
import type { EditedFile } from "./sources.ts";

const maxLineLength = 240;
/** How much of a long line is shown before the change. */
const leadLength = 40;

/** `after` holds the edited text's documents. `secretValues` holds values that are secret because of where the app renders them. */
export function fileChange(file: EditedFile, after: readonly YamlNode[], secretValues: readonly string[]): FileChange {
  const { before, splices, text } = file;
  const secrets = { before: secretSpans(before.documents, secretValues), after: secretSpans(after, secretValues) };
  const diff = buildHunks(before.text, splices).flatMap((hunk) => {
    const removed = lineSpans(before.text, hunk.before);
    const added = lineSpans(text, hunk.after);
    // An edit that adds or removes lines starts at the end of an unchanged line, which the diff leaves out.
    const keepsFirstLine =
      removed.length > 0 &&
      before.text.slice(removed[0]?.start, removed[0]?.end) === text.slice(added[0]?.start, added[0]?.end);
    // When a file's first lines are removed, the hunk ends at the start of a line.
    const endsAtStart = hunk.after.start === hunk.after.end && hunk.after.start === lineStart(text, hunk.after.start);
    if (endsAtStart && hunk.before.end === lineStart(before.text, hunk.before.end) && hunk.before.start <= 1)
      return removed
        .filter(({ start }) => start < hunk.before.end)
        .map((line) => `-${displayText(before.text, line, hunk.before, secrets.before)}`);
    return [
      ...removed
        .slice(keepsFirstLine ? 1 : 0)
        .map((line) => `-${displayText(before.text, line, hunk.before, secrets.before)}`),
      ...added.slice(keepsFirstLine ? 1 : 0).map((line) => `+${displayText(text, line, hunk.after, secrets.after)}`),
    ];
  });
  return { path: before.path, before: hash("sha256", before.text), after: hash("sha256", text), splices, diff };
}

/** A value can have a secret name in the workload and a harmless one in the file. */
export function findSecretValues(workload: KubeObject, fields: readonly WantedField[]): readonly string[] {
  const masked = maskFields(workload, redactedMask);
  return fields.flatMap((field) =>
    listLeaves(valueIn(workload, field))
      .filter(({ path, value }) => at(valueIn(masked, field), ...path) !== value)
      .map(({ value }) => String(value)),
  );
}

interface Hunk {
  readonly before: Span;
  readonly after: Span;
}

/** Splices that are close on one line make one hunk. */
function buildHunks(text: string, splices: readonly Splice[]): readonly Hunk[] {
  const hunks: Hunk[] = [];
  let shift = 0;
  for (const { offset, length, text: written } of splices) {
    const last = hunks.at(-1);
    const [from, to] = [lineStart(text, offset), lineEnd(text, offset)];
    const joined =
      last !== undefined && last.before.end >= from && to - from <= maxLineLength ? hunks.pop() : undefined;
    hunks.push({
      before: { start: joined?.before.start ?? offset, end: offset + length },
      after: { start: joined?.after.start ?? offset + shift, end: offset + shift + written.length },
    });
    shift += written.length - length;
  }
  return hunks;
}

function lineSpans(text: string, span: Span): readonly Span[] {
  const lines: Span[] = [];
  for (let start = lineStart(text, span.start); start <= span.end; start = text.indexOf("\n", start) + 1 || Infinity)
    lines.push({ start, end: lineEnd(text, start) });
  // Nothing follows the last line end.
  return lines.filter(({ start }) => start < text.length);
}

/** Redacts before it cuts, because a part of a secret is not recognised. */
function displayText(text: string, line: Span, change: Span, secrets: readonly Span[]): string {
  const redactedUpTo = (end: number) => {
    const spans = secrets
      .filter((span) => span.end > line.start && span.start < end)
      .map((span) => ({ start: span.start - line.start, end: span.end - line.start }));
    const masked = maskSpans(text.slice(line.start, end), spans, (secret) => redactedMask(secret, "assigned secret"));
    return visible(maskText(masked.replace(/^\uFEFF/, ""), "config", redactedMask));
  };
  const whole = redactedUpTo(line.end);
  if (whole.length <= maxLineLength) return whole;
  const from = Math.max(redactedUpTo(Math.max(change.start, line.start)).length - leadLength, 0);
  const to = from + maxLineLength - 2;
  return `${from > 0 ? "…" : ""}${whole.slice(from, to)}${to < whole.length ? "…" : ""}`.toWellFormed();
}

/** A line alone doesn't show that its `value` belongs to a secret name, so the whole document is redacted. */
function secretSpans(documents: readonly YamlNode[], secretValues: readonly string[]): readonly Span[] {
  return documents.flatMap((document) => {
    const masked = maskFields(toJson(document), redactedMask);
    return scalarsIn(document)
      .filter(({ path, node }) => {
        const data = path.findIndex((step) => step === "data" || step === "stringData");
        const isInSecret = data >= 0 && nodeText(document, ...path.slice(0, data), "kind") === "Secret";
        return (
          isInSecret ||
          at(masked, ...path) !== node.value ||
          secretValues.some((secret) => String(node.value).includes(secret))
        );
      })
      .map(({ node }) => node);
  });
}

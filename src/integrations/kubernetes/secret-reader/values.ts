// Keeps a release's values from a person who plans through the Secret reader: no typed template, and none in Helm's errors.

import { at, type Json, type JsonObject, mapAt, textAt } from "../../../core/json/json.ts";
import type { Assignment } from "../../../core/records/helm.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";

/** A chart may join two values, so a brace at the end counts too. */
const opensTemplate = (text: Json): boolean => typeof text === "string" && /\{(\{|\s*$)/.test(text);

/** Many charts pass values to `tpl`. A typed template could print any value in an encoding that no redaction knows. */
export function checkNoTemplate(release: JsonObject, assignments: readonly Assignment[]): Refusal | null {
  const isNewTemplate = ({ path, value }: Assignment): boolean =>
    [...path, value].some(opensTemplate) && at(release, "config", ...path) !== value;
  if (!assignments.some(isNewTemplate)) return null;
  return refuse(
    "bad-argument",
    "A new value has “{{” or ends in “{”. The chart could run it as a template, which can read the release's secrets.",
    "Write the text that it stands for, or ask somebody who may read this namespace's Secrets to request it.",
  );
}

const word = /[\p{L}\p{N}]+/gu;

/** Hides word by word, because an error may quote a part of a value, or escape it. */
export function hideValues(error: string, releases: readonly JsonObject[]): string {
  const hidden = new Set(releases.flatMap((release) => listWords(mapAt(release, "config"))));
  for (const name of listWords([textAt(releases[0], "name"), textAt(releases[0], "namespace")])) hidden.delete(name);
  return error.replace(/\\[nrt]/g, " ").replace(word, (found) => (hidden.has(found.toLowerCase()) ? "***" : found));
}

function listWords(value: Json): readonly string[] {
  if (typeof value === "object") return Object.values(value ?? {}).flatMap(listWords);
  return String(value).toLowerCase().match(word) ?? [];
}

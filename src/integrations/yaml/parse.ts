// Parses a manifest's text into Kubernetes objects. Runs in the worker thread.
import type { ManifestDocument, ManifestReadMode } from "../../core/ports/manifests.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { parseSteps } from "../../kubernetes/field-path.ts";
import { UnreadableManifest } from "./errors.ts";
import type { ManifestLimits } from "./limits.ts";
import { asMap, expandObjects, type LocatedDocument } from "./objects.ts";
import { readDocuments } from "./read.ts";

/** Reads YAML as kubectl does. Refuses what kubectl refuses, and what the API server would read differently. */
export function parseManifest(
  text: string,
  limits: ManifestLimits,
  as: ManifestReadMode = "objects",
): readonly ManifestDocument[] | Refusal {
  try {
    const read = parseObjects(text, limits, as);
    return isRefusal(read) ? read : read.map(({ lineAt: _lineAt, ...document }) => document);
  } catch (error) {
    if (error instanceof UnreadableManifest) return error.refusal;
    throw error;
  }
}

/** Returns the line of each field in one document of a text that was parsed before. */
export function findFieldLines(
  text: string,
  limits: ManifestLimits,
  { index, fields }: LinesQuery,
): readonly (number | null)[] {
  const read = parseObjects(text, limits);
  const document = isRefusal(read) ? undefined : read[index - 1];
  return fields.map((field) => {
    const path = document === undefined ? null : parseSteps(document.content, field);
    return path === null ? null : (document?.lineAt(path) ?? null);
  });
}

export interface LinesQuery {
  readonly index: number;
  readonly fields: readonly string[];
}

function parseObjects(
  text: string,
  limits: ManifestLimits,
  as: ManifestReadMode = "objects",
): readonly LocatedDocument[] | Refusal {
  const documents: LocatedDocument[] = [];
  for (const read of readDocuments(text, limits)) {
    const objects = (as === "maps" ? asMap : expandObjects)(read, documents.length + 1);
    if (isRefusal(objects)) return objects;
    documents.push(...objects);
    if (documents.length > limits.documents)
      return refuse(
        "manifest-too-large",
        `There are more than ${limits.documents} objects.`,
        "Send them in several requests, or raise limits.manifestObjects in the configuration.",
      );
  }
  if (documents.length === 0)
    return refuse(
      "empty-manifest",
      "The manifest is empty.",
      `Paste a whole ${as === "maps" ? "manifest" : "object, starting with apiVersion"}.`,
    );
  return documents.map((document, index) => ({ ...document, index: index + 1 }));
}

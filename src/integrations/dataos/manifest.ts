// Parses and validates the manifest of `dataos apply`, with the bot's own YAML reader.
import { retypePart } from "../../core/hint.ts";
import type { JsonObject } from "../../core/json/json.ts";
import type { ManifestDocument, Manifests } from "../../core/ports/manifests.ts";
import { detailOf, isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { redact } from "../../core/secrets/secrets.ts";
import { visibleLines } from "../../core/text/visible.ts";
import { orThrow } from "../system/plugin/call.ts";
import { looksSecret } from "./resource.ts";

export async function parseManifest(manifests: Manifests, text: string): Promise<JsonObject> {
  const read = await manifests.read(text, "maps");
  return orThrow(isRefusal(read) ? hideQuotedYaml(read, text) : singleResource(read));
}

export function assertNoErrors(errors: readonly string[]): void {
  orThrow(manifestRefusal(errors));
}

/** The YAML reader quotes what it can't parse, and recognizes only Kubernetes secrets. */
function hideQuotedYaml(refusal: Refusal, manifest: string): Refusal {
  if (refusal.code !== "bad-yaml" || !looksSecret(manifest)) return refusal;
  const line = detailOf(refusal, "position")?.line;
  const message = `The manifest is not valid YAML${line === undefined ? "" : ` in line ${line}`}. It may hold a secret, so it is not quoted.`;
  return refuse(
    "bad-yaml",
    message,
    "Check the indentation, and put values with special characters into single quotes.",
  );
}

function singleResource([first, ...others]: readonly ManifestDocument[]): JsonObject | Refusal {
  if (first === undefined || others.length > 0)
    return refuse(
      "bad-argument",
      `The manifest has ${others.length + 1} documents.`,
      "Apply each resource by itself: `/ops dataos apply`",
    );
  if (first.content.apiVersion !== undefined)
    return refuse("bad-argument", "This manifest is for Kubernetes, not for DataOS.", retypePart("apply"));
  // YAML reads 0123 as 83 and no as false. Such fields are reported without their values, which may be secrets.
  const doubtful = (first.readAs ?? []).map(
    ({ field }) => `${field}: YAML would change this value; quote it, or write it plainly`,
  );
  return manifestRefusal(doubtful) ?? first.content;
}

const maxErrors = 12;

function manifestRefusal(errors: readonly string[]): Refusal | null {
  if (errors.length === 0) return null;
  const more = errors.length > maxErrors ? [`and ${errors.length - maxErrors} more`] : [];
  const lines = [
    `The manifest has ${errors.length === 1 ? "an error" : `${errors.length} errors`}:`,
    ...errors.slice(0, maxErrors),
    ...more,
  ];
  return refuse(
    "incomplete-object",
    visibleLines(redact(lines.join("\n"))),
    "Nothing was sent. Correct the manifest and send it again.",
  );
}

// Parses one manifest in DataOS's format, and validates the fields that operators and resources share.
import type { JsonObject } from "../../../core/json/json.ts";
import type { Manifests } from "../../../core/ports/manifests.ts";
import { detailOf, isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { checkForCredential, faultsRefusal, loadValidation } from "./faults.ts";

export const nameSchema = { type: "string", maxLength: 48, pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$" };

export const closedSchema = (required: readonly string[], properties: JsonObject): JsonObject => ({
  type: "object",
  additionalProperties: false,
  required,
  properties,
});

export interface Meta {
  readonly name: string;
  readonly version: string;
  readonly description?: string;
  readonly owner?: string;
  readonly tags?: readonly string[];
}

export interface ManifestShape {
  readonly type: "operator" | "resource";
  readonly versions: readonly string[];
  /** The schemas of the keys that only this kind of manifest has. */
  readonly own: JsonObject;
}

export const fixHint = (type: ManifestShape["type"]) =>
  `Nothing was sent. Correct it and send it again: \`/ops ${type} apply\``;
export const invalidManifestHeading = (type: ManifestShape["type"]) => `The ${type}'s manifest is not valid:`;

/**
 * `Content` is the shape that `form` allows. The notes list values that YAML reads differently from how they were
 * typed.
 */
export async function readManifest<Content>(
  manifests: Manifests,
  text: string,
  { type, versions, own }: ManifestShape,
): Promise<{ readonly content: Meta & Content; readonly notes: readonly string[] } | Refusal> {
  const documents = await manifests.read(text, "maps");
  // A parser's message may quote the line that it stopped at.
  if (isRefusal(documents))
    return /password|secret|token|key["']?\s*:/i.test(text) ? withoutQuotedLine(documents) : documents;
  const [first] = documents;
  const leak = documents.map(({ content }) => checkForCredential(content)).find((refusal) => refusal !== null);
  if (leak !== undefined) return leak;
  if (first === undefined || documents.length > 1) {
    const hint = `Send them one by one, operators first: \`/ops ${type} apply\``;
    return refuse("manifest-too-large", `There are ${documents.length} manifests. A request takes one.`, hint);
  }
  const schema = closedSchema(["name", "version", "type", type], {
    name: nameSchema,
    version: { enum: versions },
    type: { const: type },
    layer: { enum: ["user", "system"] },
    description: { type: "string", maxLength: 500 },
    owner: { type: "string", minLength: 1, maxLength: 100 },
    tags: { type: "array", maxItems: 20, items: { type: "string", maxLength: 100 } },
    ...own,
  });
  const refusal = faultsRefusal(
    (await loadValidation()).valueFaults(schema, first.content),
    invalidManifestHeading(type),
    fixHint(type),
  );
  const notes = (first.readAs ?? []).map(({ field, typed, value }) =>
    oneLine(`${field}: ${typed} is read as ${value}.`, 300),
  );
  return refusal ?? { content: first.content as unknown as Meta & Content, notes };
}

function withoutQuotedLine(refusal: Refusal): Refusal {
  const line = detailOf(refusal, "position")?.line;
  if (line === undefined) return refusal;
  const message = `The manifest can't be read as YAML at line ${line}. The line is not shown: it may hold a credential.`;
  return refuse(refusal.code, message, "Check its indentation, its quotes and that no key stands twice.");
}

// Warns about manifest values that YAML parses differently than typed, such as `0400` as 256.
import { textAt } from "../../../core/json/json.ts";
import type { ManifestDocument } from "../../../core/ports/manifests.ts";
import { isSecretName } from "../../../core/secrets/secret-names.ts";
import { visible } from "../../../core/text/visible.ts";

/** Returns one sentence for the document, or none. */
export function yamlCoercionNotes({ content, readAs = [] }: ManifestDocument): readonly string[] {
  if (readAs.length === 0) return [];
  const name = `${textAt(content, "kind")} ${textAt(content, "metadata", "name")}`;
  // The values of secret fields are not shown: a password such as 0123456 is also read as another number.
  const values = readAs.map(({ field, typed, value }) =>
    isSecretName(field) && typeof value !== "boolean" ? field : `${field}: ${visible(typed)} → ${value}`,
  );
  return [`YAML reads some values of ${name} differently than typed: ${values.join(", ")}.`];
}

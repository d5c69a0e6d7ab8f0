// Reads local YAML as the bot does, and names the objects in it.

import { type JsonObject, textAt } from "../../core/json/json.ts";
import type { ManifestReadMode } from "../../core/ports/manifests.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { defaultLimits } from "../../integrations/yaml/limits.ts";
import { parseManifest } from "../../integrations/yaml/parse.ts";
import { withoutValues } from "../../integrations/yaml/redact-refusal.ts";
import type { Source } from "./files.ts";

/** The most that a bot can be set to take. It applies its own limits afterwards. */
const limits = { ...defaultLimits, documents: 10_000 };

export function readDocuments({ name, text }: Source, mode: ManifestReadMode): readonly JsonObject[] | Refusal {
  const read = parseManifest(text, limits, mode);
  if (!isRefusal(read)) return read.map(({ content }) => content);

  // The output of a pipeline is kept, and the file may be a Secret.
  const refusal = withoutValues(text, read);
  return { ...refusal, message: `${name}: ${refusal.message}` };
}

/** With its group or version, the kind is never taken for a namespace or for a kind of the same name. */
export function targetOf(object: JsonObject): string {
  const [group] = textAt(object, "apiVersion").split("/");
  const kind = `${textAt(object, "kind").toLowerCase()}.${group}`;
  return [textAt(object, "metadata", "namespace"), kind, textAt(object, "metadata", "name")].filter(Boolean).join("/");
}

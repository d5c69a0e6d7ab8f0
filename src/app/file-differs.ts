// Lists how the configuration file differs from the accepted settings, for the log, `doctor` and restores.
import type { Json, JsonObject } from "../core/json/json.ts";
import { redact } from "../core/secrets/secrets.ts";
import { fieldDifferences } from "../kubernetes/diff.ts";
import { withoutRunbookSecrets } from "../kubernetes/redact-diff.ts";

const maxShown = 5;
const maxChars = 80;

/** Lines such as `clusters[0].kubeconfig: "/old" in force, "/new" in the file`; empty if they agree. */
export function configDifferences(accepted: JsonObject, file: JsonObject): readonly string[] {
  const lines = fieldDifferences(withoutRunbookSecrets(accepted), withoutRunbookSecrets(file)).map(
    ({ path, before, after }) => `${path}: ${displayValue(before)} in force, ${displayValue(after)} in the file`,
  );
  const more = lines.length - maxShown;
  return more > 0 ? [...lines.slice(0, maxShown), `${more} more`] : lines;
}

function displayValue(value: Json | undefined): string {
  if (value === undefined) return "nothing";
  const text = redact(JSON.stringify(value));
  return text.length > maxChars ? `${text.slice(0, maxChars)}…` : text;
}

// What programs and servers say, as short as people read it.
import { redact } from "../../core/secrets/secrets.ts";

/** Redacted before it is cut: half a secret has no shape. */
export function brief(text: string, most: number): string {
  // To look for secrets in a whole log on one line would take long.
  const clean = redact(text.slice(0, 20 * most));
  return clean.length > most ? `${clean.slice(0, most - 1).toWellFormed()}…` : clean;
}

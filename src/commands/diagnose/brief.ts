// Redacts and shortens messages from programs and servers.
import { redact } from "../../core/secrets/secrets.ts";

/** Redacts before it cuts, because half a secret matches no pattern. */
export function brief(text: string, most: number): string {
  // To look for secrets in a whole log on one line would take long.
  const clean = redact(text.slice(0, 20 * most));
  return clean.length > most ? `${clean.slice(0, most - 1).toWellFormed()}…` : clean;
}

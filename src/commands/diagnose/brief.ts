// Redacts and shortens messages from programs and servers.
import { redact } from "../../core/secrets/secrets.ts";

/** Redacts before it cuts, because half a secret matches no pattern. */
export function brief(text: string, maxLength: number): string {
  // To look for secrets in a whole log on one line would take long.
  const clean = redact(text.slice(0, 20 * maxLength));
  return clean.length > maxLength ? `${clean.slice(0, maxLength - 1).toWellFormed()}…` : clean;
}

// Redacts and shortens messages from programs and servers.
import { redact } from "../core/secrets/secrets.ts";

/** Redacts before it cuts, because half a secret matches no pattern. */
export function redactAndShorten(text: string, maxLength: number): string {
  // Searching a whole one-line log for secrets would be slow.
  const redacted = redact(text.slice(0, 20 * maxLength));
  return redacted.length > maxLength ? `${redacted.slice(0, maxLength - 1).toWellFormed()}…` : redacted;
}

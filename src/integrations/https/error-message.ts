// Extracts a server's own error message from its response, as one redacted line.
import { isJsonObject, type Json, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { redactLog } from "../../core/secrets/secrets.ts";

/** Longer than any parser's message, shorter than a page. */
const maxLength = 300;

/**
 * The fields in which APIs put the message: Prometheus and Alertmanager, PagerDuty, Elasticsearch, GitHub and Grafana,
 * SCIM (RFC 7644) and RFC 9457.
 */
const messagePaths = [
  ["error"],
  ["error", "message"],
  ["error", "root_cause", 0, "reason"],
  ["error", "reason"],
  ["message"],
  ["detail"],
  ["title"],
] as const;

/** Returns "" if there is no message, or if the response is an HTML page. */
export function serverErrorMessage(body: Json | null, text: string): string {
  const raw = isJsonObject(body)
    ? (messagePaths.map((place) => textAt(body, ...place)).find((found) => found !== "") ?? fieldErrors(body))
    : typeof body === "string"
      ? body
      : text;
  // Redact before cutting: half a secret no longer matches its pattern.
  const line = redactLog(raw.replaceAll(/\s+/g, " ").trim().replace(/\.$/, ""));
  if (line.startsWith("<")) return "";
  return line.length > maxLength ? `${line.slice(0, maxLength)}…` : line;
}

/** Jira has a list of sentences, and one more for each field. */
function fieldErrors(body: Json): string {
  const fields = Object.keys(mapAt(body, "errors")).map((field) => `${field}: ${textAt(body, "errors", field)}`);
  return [...listAt(body, "errorMessages").map((message) => textAt(message)), ...fields].join(" ");
}

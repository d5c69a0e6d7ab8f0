// What a server itself says of a “no”, as one line for people.
import { isJsonObject, type Json, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { redact } from "../../core/secrets/secrets.ts";

/** Longer than any parser's message, shorter than a page. */
const longest = 300;

/** Where APIs put it: Prometheus and Alertmanager, PagerDuty, Elasticsearch, GitHub and Grafana, SCIM (RFC 7644) and RFC 9457. */
const places = [["error"], ["error", "message"], ["error", "reason"], ["message"], ["detail"], ["title"]] as const;

/** "" where there are none, or where a whole page came. */
export function ownWords(body: Json | null, text: string): string {
  const words = isJsonObject(body)
    ? (places.map((place) => textAt(body, ...place)).find((said) => said !== "") ?? fieldErrors(body))
    : typeof body === "string"
      ? body
      : text;
  // Before it is cut: half a secret has no shape.
  const line = redact(words.replaceAll(/\s+/g, " ").trim().replace(/\.$/, ""));
  if (line.startsWith("<")) return "";
  return line.length > longest ? `${line.slice(0, longest)}…` : line;
}

/** Jira has a list of sentences, and one more for each field. */
function fieldErrors(body: Json): string {
  const fields = Object.keys(mapAt(body, "errors")).map((field) => `${field}: ${textAt(body, "errors", field)}`);
  return [...listAt(body, "errorMessages").map((one) => textAt(one)), ...fields].join(" ");
}

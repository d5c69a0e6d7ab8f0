// Converts between YAML and jq's JSON, for yq.
import { parse, parseAllDocuments, stringify } from "yaml";
import { type Refusal, refuse } from "../../core/refusal.ts";

export function toJson(text: string): string | Refusal {
  const refusal = refuse("bad-value", "yq needs YAML objects or lists.", "After get, add `-o yaml`.");
  try {
    const documents = parseAllDocuments(text, { merge: true, logLevel: "error" });
    if (documents.some(({ errors }) => errors.length > 0)) return refusal;
    const values: readonly unknown[] = documents.map((document) => document.toJS());
    // A table is valid YAML too: one long string.
    if (values.some((value) => typeof value !== "object")) return refusal;
    return values.map((value) => JSON.stringify(value)).join("\n");
  } catch {
    return refusal;
  }
}

/** Takes one JSON value a line. Like yq, it prints a string without quotes. */
export function toYaml(json: string): string {
  const print = (value: unknown): string =>
    typeof value === "string" ? `${value}\n` : stringify(value, { lineWidth: 0, version: "1.1" });
  return json
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => print(parse(line)))
    .join("");
}

// Detects unrendered templates (Helm, Jinja, ERB, shell) in a manifest, and names the command that renders them.
import { isJsonObject, type Json, type JsonObject, textAt } from "../../core/json/json.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";

const renderHint = (command: string): string => `Render it first and use the output: ${command}`;

const languages: readonly (readonly [string, RegExp, string])[] = [
  // Go templates begin with a dot, a variable or a function. Jinja's begin with a name.
  [
    "Helm",
    /^\{\{-?\s*(?:[.$"(/]|(?:if|else|end|with|range|define|block|template|include|toYaml|tpl)\b)/,
    "helm template NAME CHART",
  ],
  ["Jinja", /^\{[{%]/, "jinja2 FILE"],
  ["ERB", /^<%/, "erb FILE"],
  ["a shell", /^\$/, "envsubst < FILE"],
];

const placeholder = /\{\{[^{}]*\}\}|\{%[^{}]*%\}|<%[^<>]*%>|\$\{\w+[^{}]*\}/;

/** The refusal for a template placeholder in the text, or null. */
export function checkForTemplate(text: string): Refusal | null {
  const found = placeholder.exec(text)?.[0];
  const language = languages.find(([, pattern]) => found !== undefined && pattern.test(found));
  if (language === undefined) return null;
  const [name, , command] = language;
  return refuse(
    "bad-yaml",
    `“${found}” is a placeholder of ${name}: the template was not rendered.`,
    renderHint(command),
  );
}

/** In these API versions all strings are names, paths or numbers, except in the `freeText` fields. */
const plainKinds = /^(?:v1|apps\/v1|batch\/v1)$/;
const freeText = new Set(
  "annotations args binaryData command data message options stringData value volumeAttributes parameters".split(" "),
);

/** Kubernetes would accept `image: "{{ .Values.image }}"` unchanged, and `privileged: ${ON}` would look harmless. */
export function checkObjectForTemplate(object: JsonObject, where: string): Refusal | null {
  const { apiVersion = null, kind = null, metadata = null } = object;
  const names = [apiVersion, kind, textAt(metadata, "name"), textAt(metadata, "namespace")];
  const found = findTemplate(names) ?? (plainKinds.test(String(apiVersion)) ? findTemplate(object) : null);
  return found === null ? null : { ...found, message: `${where}: ${found.message}` };
}

function findTemplate(value: Json): Refusal | null {
  if (typeof value === "string") return checkForTemplate(value);
  const parts = isJsonObject(value)
    ? Object.entries<Json>(value).flatMap(([key, part]) => (freeText.has(key) ? [] : [part]))
    : Array.isArray(value)
      ? (value as readonly Json[])
      : [];
  for (const part of parts) {
    const found = findTemplate(part);
    if (found !== null) return found;
  }
  return null;
}

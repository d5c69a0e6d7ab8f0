// Extracts the values of Secrets from an object, including copies of Secrets inside it.

import type { V1Secret } from "@kubernetes/client-node";
import { atOnce, flatMapSteps, type Steps } from "../core/async/steps.ts";
import type { Json } from "../core/json/json.ts";
import { tryJson } from "../core/json/read-json.ts";
import { isJsonObject, type Kube, listAt } from "../core/kube/fields.ts";
import { isSecretName } from "../core/secrets/secret-names.ts";
import { isTag } from "./redact.ts";
import { decodeLayers, isSecretText } from "./redact-copies.ts";

export function isSecretObject(value: Kube<V1Secret>): boolean {
  return value.kind === "Secret" && (isJsonObject(value.data) || isJsonObject(value.stringData));
}

/** Returns the values of every Secret in it, at any depth, even one that is embedded as text. */
export function collectSecretValues(value: Json): readonly Buffer[] {
  return atOnce(collectSecretValuesSteps(value));
}

export function collectSecretValuesSteps(value: Json): Steps<readonly Buffer[]> {
  if (typeof value === "string") return valuesInText(value);
  if (Array.isArray(value)) return flatMapSteps(listAt(value), collectSecretValuesSteps);
  if (!isJsonObject(value)) return [];
  if (!isSecretObject(value))
    return flatMapSteps(Object.keys(value), (key) => collectSecretValuesSteps(value[key] ?? null));
  const { data = {}, stringData = {}, ...others }: Kube<V1Secret> = value;
  return [...leaves(data, "base64"), ...leaves(stringData, "utf8"), ...collectSecretValues(others)];
}

function leaves(value: Json, encoding: "base64" | "utf8"): readonly Buffer[] {
  if (typeof value === "string") return isTag(value) ? [] : valueParts(Buffer.from(value, encoding));
  if (isJsonObject(value)) return Object.values(value).flatMap((item) => leaves(item, encoding));
  return value === null || typeof value === "object" ? [] : [Buffer.from(String(value))];
}

/** `password: …`, `API_KEY=…`, `"auth":"…"` within a value that is a file, and the password of a URL. */
const assigned = /(?<![\w.-])([\w.-]{2,60})["']?\s{0,4}[:=]\s{0,4}["']?([^\s"',;]+)/g;
const credentials = /:\/\/[^\s/:@]*:([^\s/@]+)@/g;

const maxTextLength = 100_000;

/** The value, without the line end that `echo` leaves, and the secrets within it. */
function valueParts(value: Buffer): readonly Buffer[] {
  const text = value.toString("utf8");
  const named = [...text.matchAll(assigned)].flatMap(([, name = "", part = ""]) => (isSecretName(name) ? [part] : []));
  // Collect each line of keys and certificates, because they are indented elsewhere.
  const lines = text.length > maxTextLength ? [] : (text.match(/^[A-Za-z0-9+/=]{40,}$/gm) ?? []);
  const inUrls = [...text.matchAll(credentials)].map(([, part = ""]) => part);
  return [value, ...[text.trim(), ...named, ...lines, ...inUrls].map((part) => Buffer.from(part, "utf8"))];
}

function valuesInText(text: string): readonly Buffer[] {
  return (decodeLayers(text) ?? []).filter(isSecretText).flatMap((layer) => {
    const read = tryJson(layer) ?? null;
    return read === null ? [...yamlValues(layer), ...flowValues(layer)] : collectSecretValues(read);
  });
}

/** `data: {…}` of JSON and YAML, also of JSON that is quoted within another text. */
function flowValues(layer: string): readonly Buffer[] {
  const maps = layer
    .replace(/\\+(["'])?/g, (slashes, quote?: string) => quote ?? slashes)
    .matchAll(/\b(data|stringData)["']?\s*:\s*\{([^{}]*)\}/g);
  return [...maps].flatMap(([, field, pairs = ""]) =>
    [...pairs.matchAll(/:\s*(?:"([^"]*)"|'([^']*)'|([^\s"',][^,]*))/g)].flatMap(([, ...found]) =>
      fieldValues(field, found.find((part) => part !== undefined) ?? ""),
    ),
  );
}

/** Reads `data:` with one value per line. It is not a YAML parser: what it misses is hidden with the copy itself. */
function yamlValues(layer: string): readonly Buffer[] {
  const found: Buffer[] = [];
  // Where the map begins and where its present value does; -1 outside of one.
  let mapIndent = -1;
  let valueIndent = -1;
  let field = "";
  let lines: string[] = [];
  const end = () => {
    if (lines.length > 0) found.push(...fieldValues(field, lines.join("\n")));
    [valueIndent, lines] = [-1, []];
  };
  for (const line of layer.split(/\r?\n/)) {
    const indent = line.search(/\S/);
    if (valueIndent !== -1 && indent > valueIndent) lines.push(line.trim());
    if (indent === -1 || (valueIndent !== -1 && indent > valueIndent)) continue;
    end();
    if (indent <= mapIndent) mapIndent = -1;
    const [, starts] = /^[\s-]*["']?(data|stringData)["']?:\s*$/.exec(line) ?? [];
    if (mapIndent === -1 && starts !== undefined) [mapIndent, field] = [line.search(/[^\s-]/), starts];
    else if (mapIndent !== -1) {
      const [, value = ""] = /^[^:]+:\s*(.*)$/.exec(line) ?? [];
      valueIndent = indent;
      if (value !== "" && !/^[|>][+\d-]*$/.test(value)) lines.push(value.replace(/^(["'])(.*)\1$/, "$2"));
    }
  }
  end();
  return found;
}

const fieldValues = (field: string | undefined, text: string): readonly Buffer[] =>
  leaves(text, field === "data" ? "base64" : "utf8");

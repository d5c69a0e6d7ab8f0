// Reads the value of `--output`.

import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { type Path, parsePath, parseTemplate, type Template } from "../../../kubernetes/jsonpath/parse.ts";

const plainFormats = ["wide", "name", "yaml", "json", "describe"] as const;

export type Output =
  | { readonly format: (typeof plainFormats)[number] }
  | { readonly format: "jsonpath"; readonly template: Template }
  | { readonly format: "custom-columns"; readonly headers: readonly string[]; readonly paths: readonly Path[] };

export const formatNames = "wide, name, yaml, json, describe, jsonpath=TEMPLATE or custom-columns=HEADER:PATH,…";
const maxColumns = 30;

export function readOutput(text: string): Output | Refusal {
  const [name = "", ...rest] = text.split("=");
  const format = plainFormats.find((plain) => plain === text.toLowerCase());
  if (format !== undefined) return { format };
  const spec = withoutShellQuoting(rest.join("="));
  if (name === "custom-columns") return readColumns(spec);
  if (name !== "jsonpath" || spec === "")
    return refuse("bad-argument", `The bot can't print “${name}”.`, `--output takes ${formatNames}`);
  const template = parseTemplate(spec);
  return isRefusal(template) ? template : { format: "jsonpath", template };
}

const unquoted = (text: string): string => text.replace(/^(["'])((?:\\.|(?!\1)[^\\])*)\1$/s, "$2");

/** Takes off what a shell would have: quotes inside a word, and the backslash before a quote or a backslash. */
export function withoutShellQuoting(text: string): string {
  const inner = unquoted(text).replaceAll("\\\\.", "\\.");
  return /^[^"]*\\"/.test(inner) ? inner.replaceAll(/\\(["\\$])/g, "$1") : inner;
}

function readColumns(spec: string): Output | Refusal {
  const [headers, paths]: [string[], Path[]] = [[], []];
  for (const column of spec.split(",")) {
    const [, header, text = ""] = /^([^:]*):(.+)$/s.exec(unquoted(column)) ?? [];
    if (header === undefined || headers.length === maxColumns)
      return refuse(
        "bad-value",
        `custom-columns takes up to ${maxColumns} of HEADER:PATH, and can't take “${column}”.`,
        "Example: `/ops get pods -o custom-columns=NAME:.metadata.name,NODE:.spec.nodeName`",
      );
    const path = parsePath(unquoted(text));
    if (isRefusal(path)) return path;
    headers.push(unquoted(header));
    paths.push(path);
  }
  return { format: "custom-columns", headers, paths };
}

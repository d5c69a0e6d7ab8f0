// The parameters of `get`, which have kubectl's names.

import { examplePart } from "../../../core/hint.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import {
  type ArgsOf,
  flag,
  onOff,
  optionalWord,
  parsedFlag,
  parsedListFlag,
  parsedWord,
  wholeNumber,
} from "../../../core/verbs/params.ts";
import { type Path, parsePath, parseTemplate, type Template } from "../../../kubernetes/jsonpath/parse.ts";
import { selectorParams } from "../../../kubernetes/selectors/typed.ts";

// Reads the value of `--output`.

const plainFormats = ["wide", "name", "yaml", "json", "describe"] as const;

type Output =
  | { readonly format: (typeof plainFormats)[number] }
  | { readonly format: "jsonpath"; readonly template: Template }
  | { readonly format: "custom-columns"; readonly headers: readonly string[]; readonly paths: readonly Path[] };

const formatNames = "wide, name, yaml, json, describe, jsonpath=TEMPLATE or custom-columns=HEADER:PATH,…";
const maxColumns = 30;

function readOutput(text: string): Output | Refusal {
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
function withoutShellQuoting(text: string): string {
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
        examplePart("get pods -o custom-columns=NAME:.metadata.name,NODE:.spec.nodeName"),
      );
    const path = parsePath(unquoted(text));
    if (isRefusal(path)) return path;
    headers.push(unquoted(header));
    paths.push(path);
  }
  return { format: "custom-columns", headers, paths };
}

export const maxObjects = 10_000;

const limitParam = { usage: "N", summary: "how many objects at most", min: 1, max: maxObjects };
const kindParam = {
  usage: "KIND[/NAME]",
  summary: "any kind the cluster knows, or several: deploy,sts",
  hasExample: true,
};

export const getParams = {
  kind: parsedWord(kindParam, readKinds),
  name: optionalWord({ usage: "NAME", summary: "one object, or several: cart-0,cart-1" }),
  cluster: flag({ usage: "CLUSTER", summary: "which cluster" }),
  allNamespaces: onOff("in all namespaces; short: -A"),
  namespace: flag({ usage: "NAMESPACE", summary: "which namespace; all if left out" }),
  ...selectorParams,
  wide: onOff("all columns"),
  limit: parsedFlag(limitParam, wholeNumber(limitParam)),
  output: parsedFlag({ usage: "FORMAT", summary: `${formatNames}; short: -o` }, readOutput),
  sortBy: parsedFlag({ usage: "PATH", summary: "a field, as .metadata.creationTimestamp" }, (text) =>
    parsePath(withoutShellQuoting(text)),
  ),
  showLabels: onOff("a column with all labels"),
  labelColumns: parsedListFlag(
    { usage: "LABELS", summary: "a column for each of these labels; short: -L" },
    readLabels,
  ),
  noHeaders: onOff("no line with the names of the columns"),
};

export type GetArgs = ArgsOf<typeof getParams>;

/** Whether the answer is the API server's table. */
export const isTable = ({ output }: GetArgs): boolean => output === undefined || output.format === "wide";

export const isWide = (args: GetArgs): boolean => args.wide || args.output?.format === "wide";

export const printsFields = (args: GetArgs): boolean => !isTable(args) && args.output?.format !== "name";

export const printsLabels = (args: GetArgs): boolean => args.showLabels || args.labelColumns !== undefined;

/** Whether the answer tells more of an object than the server's table does. */
export const usesFields = (args: GetArgs): boolean =>
  printsFields(args) || printsLabels(args) || args.sortBy !== undefined;

function readKinds(text: string): string | Refusal {
  if (text.split(",").every((item) => /^[^:/]+(?:\/[^/]+)?$/.test(item))) return text;
  const short = text
    .replace(/^[^:]*:/, "")
    .split("/")
    .slice(-2)
    .join("/")
    .replace(/^[,/]+|[,/]+$/g, "");
  return refuse(
    "bad-argument",
    `get takes KIND or KIND/NAME, not “${text}”.`,
    `Give namespace and cluster as flags: \`/ops get ${short || "pods"} -n NAMESPACE --cluster CLUSTER\``,
  );
}

const maxLabelColumns = 30;

function readLabels(text: string): readonly string[] | Refusal {
  const keys = text.split(",");
  if (keys.length <= maxLabelColumns) return keys;
  return refuse("too-long", `-L takes up to ${maxLabelColumns} labels.`, "For all of them, use --show-labels.");
}

// Parses kubectl's dialect of JSONPath into data. Nothing in it is ever run as code.
// Source: kubernetes.io/docs/reference/kubectl/jsonpath, and client-go util/jsonpath for what that page leaves open.

import { examplePart } from "../../core/hint.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";

export type Step =
  | { readonly kind: "field"; readonly name: string }
  | { readonly kind: "children" | "descendants" }
  | { readonly kind: "index"; readonly index: number }
  | { readonly kind: "slice"; readonly from: number; readonly to: number | null; readonly stride: number }
  | { readonly kind: "union"; readonly paths: readonly Path[] }
  /** Without an operator, it keeps the items that have `left`. */
  | { readonly kind: "filter"; readonly left: Path; readonly operator: string; readonly right: Path }
  | { readonly kind: "literal"; readonly value: string | number | boolean };

export type Path = readonly Step[];

/** With a body, the action is a `range`. */
export type Template = readonly { readonly path: Path; readonly body?: Template }[];

/** A mistake in a path, or a value that it does not fit. It leaves this folder only as a refusal. */
export class PathError extends Error {}

export function refusePath(error: unknown): Refusal {
  if (!(error instanceof PathError)) throw error;
  return refuse(
    "bad-value",
    `The JSONPath does not work: ${error.message}.`,
    examplePart("get pods -o jsonpath={.items[*].metadata.name}"),
  );
}

const maxLength = 1_000;
const quoted = String.raw`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'`;
const actionPattern = new RegExp(String.raw`\{((?:${quoted}|[^"'{}])*)\}|[^{]+`, "y");
const name = String.raw`(?:\\.|[^\s.,[\]$@{}\\])`;
const stepPattern = new RegExp(
  [
    "[ @$]",
    String.raw`\.\.(?:(?=\w)${name}+)?`,
    String.raw`\.${name}*`,
    String.raw`\[\?\((?:${quoted}|[^"')])*\)\]`,
    String.raw`\[[^\]]*\]`,
    quoted,
    String.raw`[+-]?\d+(?:\.\d+)?|true|false`,
  ].join("|"),
  "y",
);

export function parseTemplate(text: string): Template | Refusal {
  try {
    return readActions(scan(text, actionPattern), 0);
  } catch (error) {
    return refusePath(error);
  }
}

/** For a column or a sort key, whose braces and first dot are optional. */
export function parsePath(text: string): Path | Refusal {
  try {
    return readSteps(text.replace(/^\{(.*)\}$/s, "$1").replace(/^\.?/, "."));
  } catch (error) {
    return refusePath(error);
  }
}

function scan(text: string, pattern: RegExp): RegExpExecArray[] {
  if (text.length > maxLength) throw new PathError(`it has more than ${maxLength} characters`);
  const tokens: RegExpExecArray[] = [];
  for (let at = 0; at < text.length; at = pattern.lastIndex) {
    pattern.lastIndex = at;
    const token = pattern.exec(text);
    if (token === null) throw new PathError(`it can't be read from “${text.slice(at, at + 30)}”`);
    tokens.push(token);
  }
  return tokens;
}

/** Takes tokens up to the `{end}` of this range. As in kubectl, the last one may be missing. */
function readActions(tokens: RegExpExecArray[], depth: number): Template {
  const actions: Template[number][] = [];
  for (let token = tokens.shift(); token !== undefined; token = tokens.shift()) {
    const inner = token[1]?.trim();
    if (inner === "end" && depth === 0) throw new PathError("{end} has no {range}");
    if (inner === "end") break;
    if (inner === undefined) actions.push({ path: [{ kind: "literal", value: token[0] }] });
    else if (!/^range\b/.test(inner)) actions.push({ path: readSteps(inner) });
    else actions.push({ path: readSteps(inner.slice("range".length)), body: readActions(tokens, depth + 1) });
  }
  return actions;
}

const readSteps = (text: string): Path => scan(text, stepPattern).flatMap(([token]) => readToken(token));

function readToken(token: string): Path {
  if (" @$".includes(token)) return [];
  if (token.startsWith("..")) return [{ kind: "descendants" }, ...(token === ".." ? [] : readToken(token.slice(1)))];
  if (token === ".*") return [{ kind: "children" }];
  if (token.startsWith(".")) return [{ kind: "field", name: token.slice(1).replaceAll("\\", "") }];
  if (token.startsWith("[?(") && token.endsWith(")]")) return [readFilter(token.slice(3, -2))];
  if (token.startsWith("[")) return readBrackets(token.slice(1, -1));
  if (/^["']/.test(token)) return [{ kind: "literal", value: token.slice(1, -1).replaceAll(/\\(.)/g, readEscape) }];
  return [{ kind: "literal", value: /^[tf]/.test(token) ? token === "true" : Number(token) }];
}

function readEscape(whole: string, letter: string): string {
  const char = `\n\t\r\\"'`[`ntr\\"'`.indexOf(letter)];
  if (char === undefined) throw new PathError(`${whole} is not an escape that the bot knows`);
  return char;
}

function readFilter(text: string): Step {
  const [, left = text, operator = "", right = ""] = /^([^!<>=]+)([!<>=]+)(.+)$/s.exec(text) ?? [];
  if (!/^(?:[=!]=|[<>]=?|)$/.test(operator)) throw new PathError(`a filter has no operator ${operator}`);
  return { kind: "filter", left: readSteps(left), operator, right: readSteps(right) };
}

function readBrackets(text: string): Path {
  if (text.includes(",")) return [{ kind: "union", paths: text.split(",").map((item) => readBrackets(item.trim())) }];
  if (/^'[^']*'$/.test(text)) return readSteps(`.${text.slice(1, -1)}`);
  if (/^(?:-?\d+)?$/.test(text)) return [{ kind: "index", index: Number(text) }];
  const [found, from = "0", to, stride = "1"] = /^(?:\*|(-?\d+)?:(-?\d+)?(?::([1-9]\d*)?)?)$/.exec(text) ?? [];
  if (found === undefined) throw new PathError(`[${text}] is not an index`);
  return [{ kind: "slice", from: Number(from), to: to === undefined ? null : Number(to), stride: Number(stride) }];
}

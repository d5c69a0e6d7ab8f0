// Evaluates the `${…}` in a text as fluxcd/pkg/envsubst does, which differs from Bash: `:+` and `:?` give a default too.
import { matchesWildcard } from "../../../core/text/glob.ts";
import { cannotRender, unsupported } from "../refused.ts";

export interface Expression {
  readonly name: string;
  /** Such as `:=` or `//`. It is empty for a plain variable, and `length` for `${#NAME}`. */
  readonly operator: string;
  /** With their own expressions evaluated. */
  readonly args: readonly string[];
  readonly source: string;
}

type Evaluate = (expression: Expression) => string;

interface Parsed {
  readonly value: string;
  readonly end: number;
}

const maxDepth = 10;
const maxTrimmedLength = 2_000;
const head = /\$\{(?:#(\w+)|(\w+)(:[=?+-]|=|:|,,?|\^\^?|\/[/#%]?|##?|%%?)?)/y;
const isDefault = (operator: string): boolean => /^(?::[=?+-]|=)$/.test(operator);

export function replaceExpressions(text: string, evaluate: Evaluate): string {
  const marks = /\$[${]/g;
  let [result, end] = ["", 0];
  for (let mark = marks.exec(text); mark !== null; mark = marks.exec(text)) {
    const parsed = mark[0] === "$$" ? { value: "$", end: marks.lastIndex } : parse(text, mark.index, evaluate, 0);
    result += text.slice(end, mark.index) + parsed.value;
    end = parsed.end;
    marks.lastIndex = end;
  }
  return result + text.slice(end);
}

function parse(text: string, start: number, evaluate: Evaluate, depth: number): Parsed {
  head.lastIndex = start;
  const [found = "", measured, name = measured, operator = measured === undefined ? "" : "length"] =
    head.exec(text) ?? [];
  const invalid = () =>
    cannotRender(
      `${name === undefined ? "a “${”" : `the variable ${name}`} is not written as Flux's postBuild expects it`,
      "Write `$${` in Git for a text that Flux must leave alone.",
    );
  if (name === undefined || depth > maxDepth) throw invalid();
  const args: string[] = [];
  let end = start + found.length;
  const readArg = (literal: RegExp): void => {
    const arg = text.startsWith("${", end) ? parse(text, end, evaluate, depth + 1) : readText(text, end, literal);
    if (arg.end === end) throw invalid();
    args.push(arg.value);
    end = arg.end;
  };
  const skip = (separator: string): boolean => {
    const from = end;
    while (text[end] === separator) end++;
    return end > from;
  };
  if (isDefault(operator)) while (text[end] !== "}") readArg(/[^}]/);
  else if (/^[#%]/.test(operator)) readArg(/[^}]/);
  else if (operator === ":") {
    readArg(/[^:}]/);
    if (skip(":")) readArg(/[^}]/);
  } else if (operator.startsWith("/")) {
    readArg(/\$\$|\\[/\\]|[^/]/);
    if (!skip("/")) throw invalid();
    if (text[end] !== "}") readArg(/\$\$|\\[/\\]|[^}]/);
  }
  if (text[end] !== "}") throw invalid();
  return { value: evaluate({ name, operator, args, source: text.slice(start, end + 1) }), end: end + 1 };
}

/** `character` matches one character, or an escape and the character that it stands for. */
function readText(text: string, start: number, character: RegExp): Parsed {
  const next = new RegExp(`(?!\\$\\{)(?:${character.source})`, "y");
  next.lastIndex = start;
  let [value, end] = ["", start];
  for (let found = next.exec(text); found !== null; found = next.exec(text))
    [value, end] = [value + found[0].slice(-1), next.lastIndex];
  return { value, end };
}

/** Whether the result is the value or an argument as it is. */
export const keepsText = ({ operator }: Expression): boolean => operator === "" || isDefault(operator);

export function applyOperator(value: string, expression: Expression): string {
  const { operator, args } = expression;
  const [first = "", second] = args;
  if (keepsText(expression)) return value || args.join("");
  if (operator === "length") return String(Buffer.byteLength(value));
  if (operator === ":") return substring(value, args);
  if (operator === "/") return value.replace(first, () => second ?? "");
  if (operator === "//") return value.replaceAll(first, () => second ?? "");
  if (operator === "/#")
    return second !== undefined && value.startsWith(first) ? second + value.slice(first.length) : value;
  if (operator === "/%")
    return second !== undefined && value.endsWith(first) ? value.slice(0, value.length - first.length) + second : value;
  if (/^[#%]/.test(operator)) return trim(value, expression);
  const changeCase = (text: string) => (operator.startsWith("^") ? text.toUpperCase() : text.toLowerCase());
  return operator.length === 2 ? changeCase(value) : value.replace(/^./u, changeCase);
}

function substring(value: string, args: readonly string[]): string {
  if (!args.every((arg) => /^[+-]?\d+$/.test(arg))) return value;
  const [bytes, [offset = 0, length = Infinity]] = [Buffer.from(value), args.map(Number)];
  const start = offset < 0 ? Math.max(bytes.length + offset, 0) : offset;
  return bytes.subarray(start, length < 0 ? length : start + length).toString();
}

function trim(value: string, { name, operator, args: [glob = ""] }: Expression): string {
  if (/[?[\\]/.test(glob)) throw unsupported(`a pattern with more than “*” for the variable ${name}`);
  if (value.length > maxTrimmedLength)
    throw unsupported(`a pattern for ${name}, which has over ${maxTrimmedLength} characters`);
  const isPrefix = operator.startsWith("#");
  const lengths = Array.from({ length: value.length }, (_, index) => index + 1);
  const matches = (length: number) => matchesWildcard(glob, isPrefix ? value.slice(0, length) : value.slice(-length));
  const cut = (operator.length === 2 ? lengths.findLast(matches) : lengths.find(matches)) ?? 0;
  return isPrefix ? value.slice(cut) : value.slice(0, value.length - cut);
}

// Refuses a value that would turn valid JSON or YAML into broken text, and says where it breaks.

import type { Manifests, SyntaxProblem } from "../../../core/ports/manifests.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";

interface NewValue {
  readonly key: string;
  readonly value: string;
  readonly old: string | undefined;
}

type Format = "JSON" | "YAML";

/** Where nothing valid is lost, as in a new key, the mistake is only a line for the card: the value may be a template. */
export async function checkSyntax(manifests: Manifests, entry: NewValue): Promise<Refusal | string | null> {
  const { key, value, old } = entry;
  const format = value === old ? null : await findFormat(manifests, entry);
  if (format === null) return null;
  const findError = async (text: string) => (format === "JSON" ? findJsonError(text) : manifests.findSyntaxError(text));
  const error = await findError(value);
  if (error === null || isRefusal(error)) return error;
  const where = `${formatPosition(value, error)}: ${error.message}`;
  if (old === undefined || (await findError(old)) !== null) return `${key} is not valid ${format}, at ${where}.`;
  return refuse(
    "bad-argument",
    `${key} holds valid ${format}, and its new value does not. It breaks at ${where}.`,
    "Correct it, and send it again. If it is meant so, send the whole ConfigMap with `/ops apply`",
  );
}

/** Without an extension the present value tells. Nearly any line is YAML, so only a map or a list of several lines counts. */
async function findFormat(manifests: Manifests, { key, old = "" }: NewValue): Promise<Format | null> {
  if (/\.json$/i.test(key)) return "JSON";
  if (/\.ya?ml$/i.test(key)) return "YAML";
  if (/^\s*[[{]/.test(old) && findJsonError(old) === null) return "JSON";
  if (!old.trim().includes("\n") || otherFormats.test(key)) return null;
  const documents = await manifests.outline(old);
  const first = documents === null || isRefusal(documents) ? undefined : documents[0];
  return first !== undefined && first.kind !== "scalar" ? "YAML" : null;
}

const otherFormats = /\.(?:properties|ini|cfg|cnf|toml|env|txt|md|sh|py|js|sql|html?|xml|t(?:m)?pl)$/i;

function formatPosition(text: string, { offset }: SyntaxProblem): string {
  const lines = text.slice(0, offset).split("\n");
  return `line ${lines.length}, column ${(lines.at(-1) ?? "").length + 1}`;
}

const space = /[ \t\r\n]*/y;
const scalar = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y;
// biome-ignore lint/suspicious/noControlCharactersInRegex: JSON forbids them in a string.
const stringPart = /[^"\\\u0000-\u001f]+|\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;

type Expected = "value" | "key" | "colon" | "next";

/** Finds the first mistake in a JSON text (RFC 8259). The runtime's parser gives no position for many of them. */
export function findJsonError(text: string): SyntaxProblem | null {
  const closers: string[] = [];
  let offset = text.startsWith("\uFEFF") ? 1 : 0;
  const skip = (pattern: RegExp): boolean => {
    pattern.lastIndex = offset;
    const isFound = pattern.test(text);
    if (isFound) offset = pattern.lastIndex;
    return isFound;
  };
  const take = (mark: string | undefined): boolean => {
    const isThere = mark !== undefined && text[offset] === mark;
    if (isThere) offset += 1;
    return isThere;
  };
  const problem = (message: string): SyntaxProblem => ({ offset, message });
  for (let expected: Expected = "value", isEmpty = false; ;) {
    skip(space);
    const mayClose = isEmpty || expected === "next";
    isEmpty = false;
    if (mayClose && take(closers.at(-1))) {
      closers.pop();
      expected = "next";
    } else if (expected === "next") {
      if (closers.length === 0) return offset === text.length ? null : problem("text follows the end");
      if (!take(",")) return problem(`a comma or ${closers.at(-1)} is missing`);
      expected = closers.at(-1) === "}" ? "key" : "value";
    } else if (expected === "colon") {
      if (!take(":")) return problem("a colon is missing");
      expected = "value";
    } else if (take('"')) {
      while (skip(stringPart));
      if (!take('"'))
        return problem(text[offset] === "\\" ? "this escape is not allowed" : "the text does not end with a quote");
      expected = expected === "key" ? "colon" : "next";
    } else if (expected === "key") return problem("a key in straight double quotes must follow");
    else if (take("{") || take("[")) {
      closers.push(text[offset - 1] === "{" ? "}" : "]");
      expected = closers.at(-1) === "}" ? "key" : "value";
      isEmpty = true;
    } else if (skip(scalar)) expected = "next";
    else return problem("a value must follow");
  }
}

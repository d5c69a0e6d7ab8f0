// Finds the first mistake in a JSON text (RFC 8259). The runtime's parser gives no position for many of them.

import type { SyntaxProblem } from "../../../core/ports/manifests.ts";

const space = /[ \t\r\n]*/y;
const scalar = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y;
// biome-ignore lint/suspicious/noControlCharactersInRegex: JSON forbids them in a string.
const stringPart = /[^"\\\u0000-\u001f]+|\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;

type Expected = "value" | "key" | "colon" | "next";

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
  for (let expected: Expected = "value", isEmpty = false; ; ) {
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

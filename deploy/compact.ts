// Removes the indentation and the comments of libraries from built code. Names and the program's own code stay as they are.
import { type Comment, parseSync, type Span, Visitor } from "oxc-parser";

/** esbuild writes the path of each module above its code, at the start of a line. */
const modulePath = /^\/\/ \S+\/\S+$/;
/** As esbuild tells a comment that must be kept for its licence. */
const legal = /^\/[*/]!|@license|@preserve/;

export function compactLibraries(file: string, code: string): string {
  if (!code.includes("node_modules/")) return code;
  const { program, comments, errors } = parseSync(file, code, {
    sourceType: file.endsWith(".cjs") ? "commonjs" : "module",
  });
  if (errors.length > 0) throw new Error(`${file} does not parse: ${errors[0]?.message}`);
  // Only these can have a line break that is part of a value.
  const templates: Span[] = [];
  new Visitor({ TemplateElement: (node) => void templates.push(node) }).visit(program);
  const parts: string[] = [];
  let [position, isLibrary] = [0, false];
  const copyUpTo = (end: number): void => {
    const text = code.slice(position, end);
    parts.push(isLibrary ? text.replaceAll(/\n\s+/g, "\n") : text);
  };
  for (const span of [...templates, ...comments].toSorted((a, b) => a.start - b.start)) {
    copyUpTo(span.start);
    const text = code.slice(span.start, span.end);
    const isPath = isComment(span) && (code[span.start - 1] ?? "\n") === "\n" && modulePath.test(text);
    if (isPath) isLibrary = text.includes("node_modules/");
    const isDropped = isLibrary && isComment(span) && !isPath && !legal.test(text);
    // A comment with a line break can end a statement.
    parts.push(isDropped ? (text.includes("\n") ? "\n" : " ") : text);
    position = span.end;
  }
  copyUpTo(code.length);
  return parts.join("");
}

const isComment = (span: Span): span is Comment => "type" in span && (span.type === "Line" || span.type === "Block");

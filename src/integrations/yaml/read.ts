// Parses a manifest's text into the values of its YAML documents, as kubectl reads them.
import { Composer, type Document, LineCounter, type ParsedNode, Parser, parseAllDocuments } from "yaml";
import type { SyntaxProblem } from "../../core/ports/manifests.ts";
import { findYamlCause, type YamlMistake } from "../../core/text/yaml-causes.ts";
import { UnreadableManifest, unexplainedError, unreadable } from "./errors.ts";
import type { ManifestLimits } from "./limits.ts";
import { reindent } from "./reindent.ts";
import { type Piece, splitManifest } from "./split.ts";
import { checkForTemplate } from "./templates.ts";
import { type ParsedDocument, toJson } from "./to-json.ts";

/** Empty documents are left out. Throws UnreadableManifest. */
export function* readDocuments(text: string, limits: ManifestLimits): Iterable<ParsedDocument> {
  for (const piece of splitManifest(withoutFence(text))) {
    const read = readOrExplain(piece, limits);
    if (read !== null && read.value !== null) yield read;
  }
}

/** Removes the code fence of a text that was copied from a chat or a README. Line numbers stay the same. */
function withoutFence(text: string): string {
  const [, before = "", , inside, after = ""] = /^(\s*)(```[^\n`]*)(\n[\s\S]*\n)```(\s*)$/.exec(text) ?? [];
  return inside === undefined || inside.includes("\n```") ? text : `${before}${inside}${after}`;
}

function readOrExplain(piece: Piece, limits: ManifestLimits): ParsedDocument | null {
  try {
    return readPiece(piece, limits);
  } catch (error) {
    if (!(error instanceof UnreadableManifest) || error.lostAt === null) throw error;
    const cause = findYamlCause(piece.text.split("\n"), error.lostAt - piece.linesBefore - 1, [detectTemplate]);
    if (cause === null) throw error;
    throw unreadable({ line: cause.line + piece.linesBefore + 1, path: [] }, cause.message, cause.hint);
  }
}

function detectTemplate(text: string): YamlMistake | null {
  const found = checkForTemplate(text);
  return found === null ? null : { message: found.message.replace(/\.$/, ""), hint: found.hint };
}

function readPiece(piece: Piece, limits: ManifestLimits): ParsedDocument | null {
  const text = reindent(piece);
  const lines = new LineCounter();
  const lineAt = (offset: number) => Math.max(lines.linePos(offset).line, 1) + piece.linesBefore;
  const documents = [...compose(text, lines)];
  const fault = documents.find(({ errors }) => errors.length > 0)?.errors[0];
  if (fault !== undefined)
    throw unexplainedError({ line: lineAt(fault.pos[0]), path: [] }, ...formatParserError(fault.message));
  const [document, ...others] = documents;
  if (document === undefined) return null;
  const other = others.find(({ contents }) => contents !== null);
  if (other !== undefined)
    throw unreadable(
      { line: lineAt(other.range[0]), path: [] },
      "kubectl leaves out what follows ...",
      "Begin the next document with ---.",
    );
  return toJson(document, { text, limits, lineAt });
}

function compose(text: string, lines: LineCounter): Iterable<Document.Parsed> {
  const composer = new Composer<ParsedNode>({
    // This code, not the parser, decides what a plain word means.
    schema: "failsafe",
    resolveKnownTags: false,
    uniqueKeys: false,
    // Refuses only ambiguous input.
    strict: false,
  });
  return composer.compose(new Parser(lines.addNewLine).parse(text), false, text.length);
}

/** For a text that is no manifest. Tags and values mean what its program says, so only the syntax and the keys count. */
export function findSyntaxError(text: string): SyntaxProblem | null {
  const documents = parseAllDocuments(text, { schema: "failsafe", strict: false, prettyErrors: false });
  const [error] = documents.flatMap(({ errors }) => errors);
  return error === undefined ? null : { offset: error.pos[0], message: formatParserError(error.message)[0] };
}

type Explanation = readonly [says: string, hint?: string];

const explanations: readonly (readonly [RegExp, Explanation])[] = [
  [/^Unexpected scalar at node end/, ["text follows a closing quote or bracket", "Put quotes around all of it."]],
  [/^Unexpected block-seq-ind/, ["a list begins in the line of its key", "Put its first - into the next line."]],
  [/^Missing , (or : )?between/, ["a comma is missing before it", "Put a comma between the two entries."]],
  [/^(All mapping|All sequence|Nested mappings|A block sequence)/, ["it belongs to none of the lines above it"]],
  [/^Implicit/, ["it is no key with a colon, and no part of the text above it"]],
  [/^Sequence item without/, ["it stands among the items of a list without a -"]],
  [/^Block collections are not allowed/, ["a key or a list stands within brackets that are still open"]],
];

/** Translates the YAML parser's error messages into plain language. Falls back to the parser's own message. */
function formatParserError(message: string): Explanation {
  const found = explanations.find(([pattern]) => pattern.test(message));
  if (found !== undefined) return found[1];
  return [(message.split("\n")[0] ?? "").replace(/ at line \d+, column \d+:?$/, "").replace(/[.:]$/, "")];
}

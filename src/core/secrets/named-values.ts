// Finds each secret's name in a log or a message, and reads the punctuation between it and what follows.
// No language's way to print a field is listed. Any punctuation counts, also where JSON, HTML or a URL escapes it.
import { isSecretFlag, isSecretName, secretCertainty, secretHint, toSnakeCase } from "./secret-names.ts";
import { namesCredential } from "./secret-settings.ts";
import { matchAt, nextMatch } from "./secret-spans.ts";

/** `certain`: `password`, `apiKey`. `likely`: `token`, `secrets`, `pass`. `possible`: `key`, `token_hash`. */
type Certainty = "certain" | "likely" | "possible";

export interface NamedValue {
  readonly name: string;
  readonly certainty: Certainty;
  /** The offset of the name. */
  readonly index: number;
  /** The quote or bracket that closes the name. */
  readonly closing: string;
  /** What follows `closing`, with its spaces and without escapes. */
  readonly signs: string;
  /** The signs give the name a value, as `=`, `:` and `=>` do. Others, such as a comma, may only continue a sentence. */
  readonly isAssigned: boolean;
  /** `password=` or `password: `, whose bare values `secret-assignments.ts` tells from sentences. */
  readonly isUsual: boolean;
  /** SQL puts punctuation after the names of columns, so it has rules of its own. */
  readonly isInStatement: boolean;
  /** The offset of the value, or of its quote. */
  readonly start: number;
}

export const anyQuote = String.raw`(?:\\{0,7}["']|\\{1,4}u002[27]|%2[27]|&quot;|&#3[49];)`;

const assigningSign = String.raw`(?:[=:>]|\\{1,4}u003[ade]|%3[ade]|&gt;)`;
const sign = String.raw`(?:${assigningSign}|[^\p{L}\p{N}\s"'\x60({[<\\*])`;
const spaces = String.raw`[ \t]{0,40}`;
const closingSigns = new RegExp(String.raw`${anyQuote}?(?:\]|%5D|\x60|\*{1,2})?`, "iy");
/** A sign that touches the value may be its first character, so only those up to the last `=`, `:` or `>` are taken. */
const separator = new RegExp(
  String.raw`${spaces}(?:${sign}{1,8}[ \t]{1,40}|${sign}{0,7}${assigningSign}|[,|])|${sign}|${spaces}`,
  "iuy",
);

/** A mask has a secret's name in it, and is passed over. */
const words = /\[redacted[\w: ]{0,40}\]|([\w.-]+)/g;
const sourceFile = /\.(?:go|java|kt|scala|py|rb|erb|[cm]?[jt]sx?|php|rs|cs|ya?ml|json|html|sh|sql|md)$/;

export function* namedValues(text: string): Iterable<NamedValue> {
  if (!secretHint.test(text)) return;

  const isInStatement = statementFinder(text);
  for (const { 1: word, index } of text.matchAll(words)) {
    if (word === undefined || word.length > 300 || !secretHint.test(word)) continue;

    const written = word.replace(/[.-]{1,8}$/, "");
    // The `n` of an escaped line end is no part of the name.
    const name = text[index - 1] === "\\" ? written.slice(1) : written;
    const certainty = certaintyOf(name);
    if (certainty === null) continue;

    const closing = matchAt(closingSigns, text, index + written.length);
    const between = matchAt(separator, text, index + written.length + closing.length);
    const signs = withoutEscapes(between);
    const start = index + written.length + closing.length + between.length;
    const isAssigned = assigns(closing, signs);
    const isUsual = closing === "" && /^(?:=| *(?::|=>?|:=) +)$/.test(between);
    yield { name, certainty, index, closing, signs, isAssigned, isUsual, isInStatement: isInStatement(index), start };
  }
}

const lastWord = /(?:passw(?:or)?d|secret|token|cred(?:ential)?|cookie|(?:api|access|private)_?key)s?_$/;

export function certaintyOf(name: string): Certainty | null {
  // `--- PASS: TestLogin` is the result of a test.
  if (!isSecretName(name) || name === "PASS" || sourceFile.test(name)) return null;
  if (name.startsWith("-") && !isSecretFlag(name)) return null;
  if (secretCertainty(name) === "always") return "certain";

  const snakeCase = toSnakeCase(name);
  return lastWord.test(snakeCase) || namesCredential(snakeCase) ? "likely" : "possible";
}

const withoutEscapes = (signs: string): string =>
  signs
    .replaceAll("&gt;", ">")
    .replace(/(?:\\+u00|%)(3[ade])/gi, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));

function assigns(closing: string, signs: string): boolean {
  // A logger's name or a name in code format heads a message: `[token]: refreshed`.
  const isHeading = /^[\]`*]/.test(closing) && /^: /.test(signs);
  const isComparison = /==(?!>)|[!>]=|=~/.test(signs);
  // `token::text` is a cast, and `token->user` a field.
  const isOperator = /^(?:::|->>?)$/.test(signs);
  const endsSentence = /^[.,;)}/]/.test(signs) && !/^\.{2}/.test(signs);
  return /[=:]|->/.test(signs) && !isHeading && !isComparison && !isOperator && !endsSentence;
}

/** A line of JSON spells a statement's line ends as escapes. */
const statementStart = new RegExp(
  String.raw`(?:\b|\\n)(?:${[
    String.raw`select (?:[^;]{0,500}?(?:\b|\\n)from\b|\w{1,63}\()`,
    String.raw`update \S{1,200} (?:\w{1,63} ){0,2}set `,
    "(?:insert|merge) into |delete from ",
    "(?:create|alter) (?:or replace|unique|table|index|view|function|trigger|type|policy) ",
  ].join("|")})`.replaceAll(" ", String.raw`(?:\s|\\[nt]){1,40}`),
  "gi",
);
/** The next line is neither indented nor begins as a line of SQL does. */
const statementEnd =
  /\n(?![\s(),'"]|--|(?:from|where|and|or|set|values|join|left|inner|on|group|order|having|returning|when|union)\b)/gi;

/** The offsets that it is asked about must not decrease. So the text is read once. */
function statementFinder(text: string): (index: number) => boolean {
  let start = 0;
  let end = 0;
  return (index) => {
    while (end <= index) {
      start = nextMatch(statementStart, text, end);
      end = nextMatch(statementEnd, text, start);
    }
    return start <= index;
  };
}

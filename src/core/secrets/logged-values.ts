// Decides whether the word or string after a secret's name is its value, in logs.
// It runs after `secret-assignments.ts`, whose answer stands for `password=X` and `password: X` without quotes.
import { anyQuote, type NamedValue, namedValues } from "./named-values.ts";
import { isMixed, isRandom, isWordWithNumber } from "./random-values.ts";
import { isMessage, isOwnLabel } from "./readable-values.ts";
import { isSentence } from "./secret-assignments.ts";
import { closingQuote, type Extent } from "./secret-extent.ts";
import { isHarmless, isPlainName, maskStart, secretCertainty } from "./secret-names.ts";
import { matchAt, type Span } from "./secret-spans.ts";

interface Candidate extends NamedValue {
  readonly value: string;
  readonly isQuoted: boolean;
  readonly isSentence: boolean;
  readonly isGoField: boolean;
  /** The nearest text on the name's line before it, and after the value and its quote. */
  readonly before: string;
  readonly after: string;
}

export function* loggedSpans(text: string): Iterable<Span> {
  // A value is passed over once it is hidden. The limit on reading others again keeps the time linear.
  let rereadable = 20 * text.length;
  let hidden = 0;

  for (const named of namedValues(text)) {
    if (named.index < hidden) continue;

    const extent = findExtent(text, named);
    if (extent === null) continue;

    rereadable -= extent.end - extent.start;
    if (rereadable > 0 && !isSecret(describe(text, named, extent))) continue;
    hidden = extent.end;
    yield extent;
  }
}

const openingQuote = new RegExp(`[bur]?(${anyQuote})`, "iy");
const cookies = /[\w.%-]+=(?:"(?!,")[^"\s]+"|[^\s;"'\\])*(?:; ?[\w.%-]+=(?:"(?!,")[^"\s]+"|[^\s;"'\\])*)*/y;
/** A password may hold `;`, `,` and `&`, so they end it only before the next name. */
const word = /(?:(?![;,&](?:[\w.-]{1,40}[=:]|\s|$)|,\\{0,7}["']|\\{0,7}["'`](?!\w)|\\n)\S){1,4000}/y;
/** Go prints a field of several words without quotes: `{Password:ripe old pear Port:5432}`. */
const moreWords = /(?: [^\s:={}[\]]{1,40}){1,8}(?= [\w.-]{1,40}:|[}\]])/y;

function findExtent(text: string, named: NamedValue): Extent | null {
  const { name, signs, isAssigned, start: from } = named;
  if (signs === "") return null;

  const quote = matchAt(openingQuote, text, from);
  const start = from + quote.length;
  if (maskStart.test(text.slice(start, start + 12))) return null;

  if (quote !== "") {
    // The quote ends the string that the name is in: `print("password:", x)`.
    if (/[\s,)}\]]/.test(text.charAt(start))) return null;
    return { start, end: closingQuote(text, start, quote.replace(/^[bur]/i, "")), isQuoted: true };
  }

  const jar = isAssigned && /cookies?$/i.test(name) ? matchAt(cookies, text, start) : "";
  if (jar !== "") return { start, end: start + jar.length, isQuoted: true };

  let written = matchAt(word, text, start);
  if (isGoField(text, named) && !/[}\]]$/.test(written)) written += matchAt(moreWords, text, start + written.length);
  const length = written.replace(/[)}\]]{1,20}[.,:]?$|[.:]$/, "").length;
  return length === 0 ? null : { start, end: start + length, isQuoted: false };
}

function describe(text: string, named: NamedValue, extent: Extent): Candidate {
  const quoteLength = extent.start - named.start;
  return {
    ...named,
    value: text.slice(extent.start, extent.end),
    isQuoted: extent.isQuoted,
    isSentence: /\s$/.test(named.signs) && isSentence(text, extent),
    isGoField: isGoField(text, named),
    before: lineBefore(text, named.index),
    after: text.slice(extent.end, extent.end + quoteLength + 10).replace(closingOfValue, ""),
  };
}

function lineBefore(text: string, index: number): string {
  const before = text.slice(Math.max(0, index - 600), index);
  return before.slice(before.lastIndexOf("\n") + 1);
}

/** In a struct or a map. */
function isGoField(text: string, { signs, index }: NamedValue): boolean {
  if (signs !== ":") return false;

  const before = lineBefore(text, index);
  const isInBrackets = before.includes("{") || before.includes("map[");
  return isInBrackets && /[{[ ]/.test(before.slice(-1));
}

const closingOfValue = new RegExp(`^${anyQuote}`, "i");
/** A version, the link to a mounted Secret, an empty value, or a part of a shell's `${NAME:?…}`. */
const notValue = /^(?:v?\d+(?:\.\d+)+(?:-[\w.]+)?$|\.\.data\/|map\[$|[?+]|\d:\d|[({[<`\\]|-?\$[{(]|[\W_]*$)/;

function isSecret(candidate: Candidate): boolean {
  const { name, value, isQuoted } = candidate;
  if (isHarmless(value.replace(/^-/, "")) || value.includes("[redacted") || value.includes("***")) return false;
  if (!isQuoted && notValue.test(value) && !isMixed(value.slice(1))) return false;
  if (isMessage(name, value) || isOwnLabel(name, value)) return candidate.signs === ":" && !isQuoted;

  if (candidate.signs === ":" && /\barn:[\w:-]*$/.test(candidate.before)) return false;
  if (candidate.isInStatement) return isPair(candidate) && /\["$/.test(candidate.before);
  return candidate.isAssigned ? isAssignedSecret(candidate) : isMentionedSecret(candidate);
}

const queryName = /^(?:key|auth|sig|(?:x-\w+-)?signature|subscription-key)$/i;
const authKeyHeader = /^(?:\w+-)*(?:auth|access|secret|subscription)-key$/i;
/** Cookies whose values are too short to identify anybody: `lang=de; beta=1`. */
const preferences = /^(?:[\w.-]{1,40}=\w{0,2}(?:; ?|$))+$/;

function isAssignedSecret(candidate: Candidate): boolean {
  const { name, certainty, closing, signs, value, isQuoted, before } = candidate;
  if (isKeyOfRequest(candidate)) return true;
  if (/cookies?$/i.test(name) && preferences.test(value)) return false;

  if (candidate.isUsual && !isQuoted && secretCertainty(name) !== "never") return false;

  // A part of an image or an address: `shop/reset-password:a1b2c3d`.
  const isInPath = closing === "" && signs.startsWith(":") && /[\w/]\/$/.test(before);
  if (isInPath) return isMixed(value);
  // A signature outside an address, such as that of an audit log's checkpoint, grants nothing.
  if (certainty === "possible") return /^[\w+/=-]{12,}$/.test(value) && isRandom(value) && !/sig/i.test(name);

  const isPort = /^\d{2,5}(?:\/|$)/.test(value) && /^[a-z]+(?:[.-][a-z]+)+$/.test(name);
  if (candidate.isSentence || isPort || (signs === ":" && value.startsWith("//"))) return false;
  return certainty === "certain" || isLikelySecret(candidate);
}

/** In an address or a header, where `key` is a credential. */
function isKeyOfRequest({ name, signs, before, isSentence }: Candidate): boolean {
  if (signs === "=") return /[?&]$|\\u0026$|&amp;$/.test(before) && queryName.test(name);
  return signs === ": " && !isSentence && authKeyHeader.test(name) && /^[A-Z]|^x-/.test(name);
}

function isLikelySecret(candidate: Candidate): boolean {
  const { name, signs, value, isQuoted } = candidate;
  if (/^\d{1,5}(?:\.\d+)?$/.test(value) || namesObject(name, value)) return false;
  // `token:ana` may be a key in Redis, and `pass: failed` a result.
  const isField = isQuoted || !signs.includes(":") || candidate.isGoField;
  return isField || !isPlainName(value);
}

/** Controllers log the name of a Secret under `secret`, and that of its entry under `secretKey`. */
function namesObject(name: string, value: string): boolean {
  if (name === "secretKey") return isPlainName(value);
  return /^secrets?$/i.test(name) && /^[a-z][a-z\d]*(?:[./-][a-z\d]+)+$/.test(value);
}

/** After other signs, the next word is as often a part of a sentence, a list of names or a command. */
function isMentionedSecret(candidate: Candidate): boolean {
  const { name, certainty, closing, signs, value, isQuoted, before, after } = candidate;
  const isNextName = /^ ?[:=]/.test(after) || /^[\w.-]+=[^=]/.test(value);
  if (isNextName || /\$\{?$/.test(before) || /^[.)}]\s|^[)}]/.test(signs)) return false;
  if (isPair(candidate)) return true;
  if (certainty === "possible") return false;
  if (isMixed(value) || (isRandom(value) && !/secrets?$/i.test(name) && /^\w{12,}$/.test(value))) return true;
  if (certainty !== "certain" || candidate.isSentence) return false;

  const isSeparator = /^(?:[|~>^]+|::|->| +-+ +|\t+)$/.test(signs) && !/[</|.]$/.test(before);
  if (isQuoted) return closing === "" && signs !== "," && signs !== ", ";
  return (isSeparator && !/^(?:text|varchar|bytea)\b|\(/.test(value)) || isWordWithNumber(value);
}

/** `["password", "X"]` and `('token', 'X')`, but not a list of the names of two fields. */
function isPair({ name, signs, value, isQuoted, before, after }: Candidate): boolean {
  const isAlone = /[([{] ?(?:[bu]?\\*["']|:)$/.test(before) && /^ ?[)\]}]/.test(after);
  // `"amr": ["pwd", "otp"]` lists how somebody signed in.
  if (name === "pwd" || !isAlone || !isQuoted || signs.trim() !== "," || secretCertainty(name) === "never")
    return false;
  return (
    !namesObject(name, value) &&
    !/^(?:[a-z]+_)*(?:e?mail|(?:user)?name|user|login|id|password|token|secret|key)s?(?:_[a-z]+)*$/.test(value)
  );
}

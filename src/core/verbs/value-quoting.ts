// Spells a value so that neither Slack nor the parser alters it. The three spellings mean the same in bash.

/** What Slack, a phone or the parser would rewrite, or a reader could not see. */
const fragileCharacter = /['`\p{C}\p{Zl}\p{Zp}\p{Extended_Pictographic}\p{DI}“”„‟«»″‘’‚‛′—―–‒−]|(?! )\p{Zs}/u;
/** What Slack's markup begins with: an entity, a link or a mention. */
const markup = /&(?=amp;|lt;|gt;)|<(?=[@#!]|[A-Za-z][\w+.-]{0,30}:)/;
const needsEscape = new RegExp(`\\\\|${fragileCharacter.source}|${markup.source}`, "gu");

/** Slack sends an emoji as its name. Within a word, as in `cache:prod:`, the colons are far more often the value's own. */
export const emojiName = /(?<![^\s("']):(?:[a-z][a-z0-9_+-]{0,60}|[+-]1|100):(?![\w/-])/;

const plain = /^(?:[\p{L}\p{N}.:/@%+=-](?:[\p{L}\p{N}_.,:/@%+=-]*[\p{L}\p{N}.:/@%+=-])?)?$/u;

/** Returns `plain`, `'in quotes'` or `$'with\nescapes'`. */
export function quoteValue(value: string): string {
  if (isFragile(value)) return withEscapes(value);
  return plain.test(value) ? value : `'${value}'`;
}

export const isFragile = (text: string): boolean =>
  fragileCharacter.test(text) || markup.test(text) || emojiName.test(text);

export const withEscapes = (text: string): string => `$'${text.replace(needsEscape, escapeSequence)}'`;

/** Spells the value as one word that has no space, quote or markup inside, so that any step of the parser passes it on. */
export const escapeValue = (value: string): string =>
  /^[A-Za-z0-9./:-]*$/.test(value) && !emojiName.test(value)
    ? value
    : `$'${value.replace(/[^\w./:{}-]/gu, escapeSequence)}'`;

/** The reverse of `escapeValue`. */
export const fromEscaped = (word: string): string =>
  (/^\$'.*'$/s.test(word) ? unescapeValue(word.slice(2, -1)) : null) ?? word;

const namedEscapes: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r", "\\": "\\", "'": "'", '"': '"' };

/** A quote gets its number, so that the only quotes of a value are those around it. */
function escapeSequence(character: string): string {
  const name = ["n", "t", "r", "\\"].find((letter) => namedEscapes[letter] === character);
  if (name !== undefined) return `\\${name}`;
  const point = character.codePointAt(0) ?? 0;
  const [letter, digits] = point < 0x80 ? ["x", 2] : point <= 0xffff ? ["u", 4] : ["U", 8];
  return `\\${letter}${point.toString(16).padStart(digits, "0")}`;
}

const sequence = /\\(?:x([0-7][\da-fA-F])|u([\da-fA-F]{4})|U(000[\da-fA-F]{5}|0010[\da-fA-F]{4})|(.?))/gs;

/** Reads the inside of `$'…'`. Returns null if it has an unknown escape. */
export function unescapeValue(text: string): string | null {
  let isKnown = true;
  const value = text.replace(sequence, (_, byte?: string, short?: string, long?: string, name = "") => {
    const hex = byte ?? short ?? long;
    if (hex !== undefined) return String.fromCodePoint(Number.parseInt(hex, 16));
    isKnown &&= namedEscapes[name] !== undefined;
    return namedEscapes[name] ?? "";
  });
  return isKnown ? value : null;
}
